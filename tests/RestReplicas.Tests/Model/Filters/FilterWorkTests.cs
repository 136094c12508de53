using RestReplicas.Model.Filters;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Queries.Planning;

namespace RestReplicas.Tests.Model.Filters;

/// <summary>Filters at the limits do not multiply the work of evaluating and planning.</summary>
[Tier(Tier.Full)]
public sealed class FilterWorkTests
{
    [Fact]
    public void Each_document_is_validated_once_however_many_conditions_ask_for_it()
    {
        var filter = Parse($$"""{"$and":[{{string.Join(',', Enumerable.Repeat("""{".valid":true}""", 1000))}}]}""");
        var validations = 0;
        using var evaluator = new FilterEvaluator { FitsSchema = _ => ++validations == 1 };

        Assert.True(evaluator.MeetsAll([filter], new("first", default, 0, "{}"u8)));
        Assert.False(evaluator.MeetsAll([filter], new("second", default, 0, "{}"u8)));
        Assert.Equal(2, validations);
    }

    [Fact]
    public void The_longest_list_of_values_narrows_all_indexes_of_a_collection_and_further_work_allows_all_keys()
    {
        var filter = Parse($$$"""{"a":{"$in":[{{{string.Join(',', Enumerable.Range(0, FilterRules.MaxValues))}}}]}}""");
        var keys = new AllowedKeys(Collation.ShortOffsets, isConverting: false, isFlat: true, new WorkBudget(AllowedKeys.MaxWork));

        var ranges = Enumerable.Range(0, 22).Select(_ => keys.At(FieldPath.Of("a"), filter)).ToList();

        Assert.All(ranges[..16], ofIndex => Assert.NotNull(ofIndex));
        Assert.Null(ranges[^1]);
    }

    [Fact]
    public void The_length_of_a_sought_text_and_the_conversion_of_a_time_count_as_work()
    {
        var text = $$"""{"t":"{{new string('a', 300)}}"}""";
        var longSearch = $$$"""{"t":{"$like":"{{{new string('b', 3000)}}}"}}""";
        const string Time = """{"t":"2026-12-22T01:00:00+01:00"}""";

        Assert.True(WorkOf(longSearch, text) > 5 * WorkOf("""{"t":{"$like":"b"}}""", text));
        Assert.True(WorkOf("""{"t":"2026-12-23T00:00:00Z"}""", Time) > WorkOf("""{"t":"no time"}""", Time));
    }

    private static long WorkOf(string filter, string document)
    {
        using var evaluator = new FilterEvaluator();
        evaluator.MeetsAll([Parse(filter).WithCollation(Collation.ShortOffsets)], new("a", default, 0, Encoding.UTF8.GetBytes(document)));
        return long.MaxValue - evaluator.Budget.Remaining;
    }

    private static Filter Parse(string json) => JsonFilter.Parse(Encoding.UTF8.GetBytes(json), FilterRules.OfQuery, out _)!.Filter;
}
