using RestReplicas.Client;
using RestReplicas.Client.Json;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

public sealed class ReadCostTests
{
    [Fact]
    public void Reading_a_class_with_a_constructor_allocates_no_more_than_with_PreserveStoredValues() =>
        Assert.InRange(BytesOfRead(preserves: false), 1, BytesOfRead(preserves: true));

    /// <summary>The first reads also fill caches.</summary>
    private static long BytesOfRead(bool preserves)
    {
        var options = new ReplicaStoreOptions { PreserveStoredValues = preserves };
        var format = DocumentFormat<Visitor>.Of(options.SerializerOptions);
        var json = format.Write(new Visitor("Ann", "Oslo"));
        return Enumerable.Range(0, 20).Min(_ =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            format.Read(json.Span, options);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        });
    }

    private sealed class Visitor(string name, string city)
    {
        public string Name { get; private set; } = name;

        public string City { get; private set; } = city;
    }
}
