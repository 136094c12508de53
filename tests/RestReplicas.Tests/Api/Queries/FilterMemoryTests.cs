using RestReplicas.Model.Filters;

namespace RestReplicas.Tests.Api.Queries;

public class FilterMemoryTests
{
    [Theory]
    [InlineData("""{"status":"open","total":{"$gt":10}}""", 0, 4_000)]
    [InlineData("""{"name":{"$regex":"^tea-\\d+$"}}""", 0, 4_000)]
    [InlineData("""{"name":{"$regex":"a{99000}"}}""", 1_000_000, 2_000_000)]
    [InlineData("""{"name":{"$regex":"(?=a{99000})"}}""", 1_000_000, 2_000_000)]
    public void The_memory_of_a_filter_includes_its_compiled_patterns(string filter, long least, long most) =>
        Assert.InRange(BytesOf(filter), least, most);

    [Fact]
    public void The_memory_of_a_filter_includes_a_range_for_each_listed_value() =>
        Assert.InRange(BytesOf($$"""{"n":{"$in":[{{string.Join(',', Enumerable.Range(0, 10_000))}}]} }"""), 1_000_000, 2_000_000);

    [Theory]
    [InlineData("""{"name":{"$regex":"a"}}""", true)]
    [InlineData("""{"name":{"\u0024reg\u0065x":"a"}}""", true)]
    [InlineData("""{"name":{"$in":["a"]}}""", false)]
    public void A_pattern_is_noticed_before_parsing_however_its_operator_is_written(string filter, bool expected) =>
        Assert.Equal(expected, JsonFilter.MayHavePattern(Encoding.UTF8.GetBytes(filter)));

    private static long BytesOf(string filter) => JsonFilter.Parse(Encoding.UTF8.GetBytes(filter), FilterRules.OfQuery, out _)!.Bytes;
}
