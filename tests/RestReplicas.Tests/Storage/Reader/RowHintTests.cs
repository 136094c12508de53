using RestReplicas.Storage.State;

namespace RestReplicas.Tests.Storage.Reader;

[Tier(Tier.Full)]
public sealed class RowHintTests
{
    [Fact]
    public void The_row_number_cache_returns_the_latest_row_number_of_an_id_and_zero_for_an_unknown_id()
    {
        var hints = new RowNumberCache();
        Assert.Equal(0, hints.Find("things", "a"));
        hints.Add("things", "a", 7);
        hints.Add("others", "a", 8);
        Assert.Equal((7, 8, 0), (hints.Find("things", "a"), hints.Find("others", "a"), hints.Find("things", "b")));
        hints.Add("things", "a", 9);
        Assert.Equal(9, hints.Find("things", "a"));
        hints.Add("things", "a", 1L << 40);
        Assert.Equal(9, hints.Find("things", "a"));
    }

    [Fact]
    public void The_row_number_cache_finds_95_percent_of_a_million_ids_with_few_false_hits()
    {
        var hints = new RowNumberCache();
        for (var number = 1; number <= 1_000_000; number++)
        {
            hints.Add("things", Id(number), number);
        }

        Assert.InRange(Enumerable.Range(1, 1_000_000).Count(number => hints.Find("things", Id(number)) == number), 950_000, 1_000_000);
        Assert.InRange(Enumerable.Range(1, 1_000_000).Count(number => hints.Find("others", Id(number)) != 0), 0, 100);
    }

    private static string Id(int number) => number.ToString(CultureInfo.InvariantCulture);
}
