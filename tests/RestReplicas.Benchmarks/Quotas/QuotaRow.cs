namespace RestReplicas.Benchmarks.Quotas;

/// <summary>A figure of one cluster's run.</summary>
internal sealed record QuotaRow(string Title, string Format)
{
    public static readonly QuotaRow Start = new("start to the first write, s", "0.0");
    public static readonly QuotaRow LostMajorities = new("leaders that lost their majority", "0");
    public static readonly QuotaRow Longest = new("longest write in the first period, s", "0.00");
    public static readonly QuotaRow Percentile = new("99th percentile in the second period, ms", "0");
    public static readonly QuotaRow Burst = new("writes a second at 64 connections", "N0");
    public static readonly QuotaRow Failover = new("`kill -9` of the leader after that burst, s", "0.00");

    public static readonly IReadOnlyList<QuotaRow> All = [Start, LostMajorities, Longest, Percentile, Burst, Failover];

    public string ToText(double value) => value.ToString(Format, CultureInfo.InvariantCulture);
}
