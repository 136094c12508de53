using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>A test that sees what its queries cost a real node.</summary>
public abstract class MeasuredQueryTest : IDisposable
{
    private readonly InterceptedStore _intercepted;
    private readonly string _name = $"measured-{Guid.NewGuid():N}";

    protected MeasuredQueryTest(KeyedNode node) => _intercepted = new(node, Measure, options =>
    {
        options.NodeTimeout = Eventually.Limit;
        Options = options;
    });

    protected ReplicaStoreOptions Options { get; private set; } = new();

    /// <summary>The responses to queries, each with its <c>Server-Timing</c>.</summary>
    protected List<(int Bytes, string Cost)> Responses { get; } = [];

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        _intercepted.Dispose();
    }

    protected ReplicaCollection<T> Collection<T>()
        where T : notnull => _intercepted.Store.Collection<T>(_name);

    protected Task Put(string id, string json) =>
        Collection<JsonElement>().PutAsync(id, JsonElement.Parse(json), cancellationToken: Cancelled);

    /// <summary>Stores documents under the ids 00000, 00001 and so on.</summary>
    protected async Task<ReplicaCollection<T>> Fill<T>(int count, Func<int, T> create)
        where T : notnull
    {
        var collection = Collection<T>();
        foreach (var numbers in Enumerable.Range(0, count).Chunk(1000))
        {
            var batch = _intercepted.Store.CreateBatch();
            Array.ForEach(numbers, number => batch.Put(collection, $"{number:D5}", create(number)));
            await batch.ExecuteAsync(cancellationToken: Cancelled);
        }

        return collection;
    }

    /// <summary>Checks the responses since the last check.</summary>
    protected void AssertTransferred(int requests, int maxBytes)
    {
        Assert.Equal(requests, Responses.Count);
        Assert.InRange(Responses.Sum(response => response.Bytes), 0, maxBytes);
        Responses.Clear();
    }

    private async Task<HttpResponseMessage> Measure(string request, Func<Task<HttpResponseMessage>> send)
    {
        var response = await send();
        if (response.Headers.TryGetValues("Server-Timing", out var cost))
        {
            var body = await response.Content.ReadAsByteArrayAsync(Cancelled);
            lock (Responses)
            {
                Responses.Add((body.Length, string.Concat(cost)));
            }
        }

        return response;
    }
}
