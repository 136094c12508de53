using RestReplicas.Documents;
using RestReplicas.Tests.Storage;
using static RestReplicas.Tests.Storage.Constraints.ConstraintCommands;

namespace RestReplicas.Tests.Documents;

public sealed class UniqueValuesTests : StoreTest
{
    private static readonly Change[] FullBatch = [.. Enumerable.Range(0, 10).Select(i => PutOf($"d{i}", "[1]"))];
    private static readonly Change[] LongArray = [PutOf("a", $"[{string.Join(',', Enumerable.Range(0, 500))}]")];

    [Theory]
    [InlineData("n", 0, 0, 0)]
    [InlineData("n[]", 500, 1000, 10_000)]
    public async Task Only_values_of_unique_indexes_on_arrays_count_when_deciding_whether_to_throttle_a_write(
        string path, int ofPut, int ofDelete, int ofBatch)
    {
        await World.RunAll(Unique(path));
        var rules = World.Reader.Constraints;

        Assert.Equal(0, UniqueValues.SeatsOf([PutOf("b", "[1,2,3]")], rules));
        Assert.Equal(ofPut, UniqueValues.SeatsOf(LongArray, rules));
        Assert.Equal(ofDelete, UniqueValues.SeatsOf([new Change.Delete("things", "a", null)], rules));
        Assert.Equal(ofBatch, UniqueValues.SeatsOf([.. FullBatch, .. FullBatch], rules));
    }
}
