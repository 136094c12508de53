using RestReplicas.Harness.Disks;

namespace RestReplicas.Benchmarks.Disks;

/// <param name="Word">The row's name in <c>--only</c> and in main.mjs.</param>
/// <param name="Seconds">The duration of a load that has no end of its own.</param>
internal sealed record DiskRow(string Word, string Title, int Seconds = 0, bool HasMongo = true)
{
    /// <summary>The row that runs first, on disks without limits, and without users.</summary>
    public static readonly DiskRow Load = new("load", "loading, without limits");

    public static readonly DiskRow Count = new("count", "count two thirds by an index");

    public static readonly IReadOnlyList<DiskRow> All =
    [
        new("idle", "none", Seconds: 10),
        Count,
        new("scan", "find one order without an index"),
        new("updates", "64 clients update random orders", Seconds: 60),
        new("scan-updates", "the same, just after a scan on each member", Seconds: 60, HasMongo: false),
        new("import", "one client imports batches", Seconds: 30),
        new("patch", "bulk patch of a fifth", HasMongo: false),
        new("delete", "bulk delete of a fifth", HasMongo: false),
        new("expiry", "expiry of a fifth", HasMongo: false),
        new("index", "a new index"),
        new("unique", "a new unique index", HasMongo: false),
    ];
}

/// <summary>One run of a row, as main.mjs prints it. The latencies are those of the users' writes.</summary>
internal sealed record DiskRun(
    long Documents, double Seconds, int Elections, int ServerErrors, double P99Milliseconds, double LongestMilliseconds)
{
    public static readonly string[] Heads =
        ["load", "store", "elections", "5xx", "users' p99 ms", "longest ms", "seconds", "documents a second", "MB", "operations"];

    /// <param name="written">The mean of the disks.</param>
    public string[] ToCells(DiskRow row, string store, DiskWrites written) =>
    [
        row.Title, store, Text(Elections), Text(ServerErrors), Text(P99Milliseconds), Text(LongestMilliseconds),
        Text(Seconds, "N1"), Text(Documents / Seconds), Text(written.Bytes / 1e6), Text(written.Operations),
    ];

    private static string Text(double number, string format = "N0") => number.ToString(format, CultureInfo.InvariantCulture);
}
