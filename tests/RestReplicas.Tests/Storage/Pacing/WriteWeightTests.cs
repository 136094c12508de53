using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

public sealed class WriteWeightTests
{
    [Theory]
    [InlineData(32, 32_000, IoWork.SmallWrites)]
    [InlineData(33, 1_000, IoWork.LargeWrites)]
    [InlineData(10, 50_000, IoWork.LargeWrites)] // room for 10,000 unique values
    public void A_write_is_large_if_it_has_many_documents_or_bytes(int documents, int bytes, IoWork expected)
    {
        var changes = Enumerable.Range(0, documents).SelectMany(number => StoreWorld.Put($"d{number}").Changes);

        Assert.Equal(expected, WriteWeight.Of([.. changes], bytes).Kind);
    }
}
