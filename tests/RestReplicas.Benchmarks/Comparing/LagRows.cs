namespace RestReplicas.Benchmarks.Comparing;

/// <summary>The rows that measure how soon a follower has an acknowledged write.</summary>
internal static class LagRows
{
    private const string Near = "lag";
    private const string Distant = "lag-distant";
    private const int OtherWriters = 64;
    private const int RoundTripMilliseconds = 2;

    public static IReadOnlyList<Row> All { get; } = [.. RowsOf(Near), .. RowsOf(Distant).Select(WithRoundTrip)];

    /// <summary>Returns the word that selects a row together with the other three. Other rows have only their own word.</summary>
    public static string GroupOf(string word) => All.Any(row => row.Word == word) ? word[..word.LastIndexOf('-')] : word;

    private static Row[] RowsOf(string group) =>
    [
        RowOf($"{group}-read", "a follower's plain read has it", LagKind.Read),
        RowOf($"{group}-feed", "a follower's feed has it", LagKind.Feed),
        RowOf($"{group}-missed", $"reads that miss it, {FollowerProbe.SingleReadDelay.TotalMilliseconds} ms later", LagKind.Missed),
        RowOf($"{group}-busy", $"a plain read beside {OtherWriters} other writers", LagKind.Read) with { Connections = 1 + OtherWriters },
    ];

    private static Row RowOf(string word, string name, LagKind kind)
    {
        var ours = new Side(Store.Ours, "", AtLeader: true, cluster => new LagLoad((HttpStore)cluster, kind));
        return new(word, name, Connections: 1, [ours, ours with { Store = Store.Etcd }], Quotients: []) { Lag = kind };
    }

    private static Row WithRoundTrip(Row row) => row with
    {
        Name = $"{row.Name}, round trip of {RoundTripMilliseconds} ms",
        Setup = new(IsDistant: true),
        RoundTrip = TimeSpan.FromMilliseconds(RoundTripMilliseconds),
        FarRoundTrip = TimeSpan.FromMilliseconds(RoundTripMilliseconds),
    };
}
