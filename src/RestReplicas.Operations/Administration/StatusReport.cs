using RestReplicas.Api.Cluster;
using RestReplicas.CommandLine;
using RestReplicas.CommandLine.Keys;

namespace RestReplicas.Operations.Administration;

/// <summary>The output of <c>cluster status</c>. Its properties are the fields of <c>--json</c>.</summary>
/// <param name="Tolerates">The number of voters that may still fail.</param>
internal sealed record StatusReport(string? Leader, int Tolerates, IReadOnlyList<StatusRow> Nodes, IReadOnlyList<CheckResult> Checks)
{
    private static readonly JsonSerializerOptions Format = new(KeyEntries.Readable) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    public IReadOnlyList<string> Warnings => [.. Checks.Where(check => check.State == CheckStates.Warning).Select(check => $"{check}")];

    public bool Healthy => Warnings.Count == 0;

    /// <summary>Says what could not be compared with the cluster's folder.</summary>
    public IReadOnlyList<string> Notes =>
    [
        .. Checks
            .Where(check => check.Name == FolderCheck.Folder.Name && check.State is CheckStates.Note or CheckStates.Unknown)
            .Select(check => $"{check}"),
    ];

    /// <summary>The progress of snapshots, backups and compactions, in a sentence each.</summary>
    public IReadOnlyList<string> Copies { get; init; } = [];

    public DateTime? LastBackup { get; init; }

    public DateTime? RestorableUntil { get; init; }

    public DateTime? AuthorityExpires { get; init; }

    public void Print(bool asJson)
    {
        if (asJson)
        {
            Console.WriteLine(Printable.Lines(JsonSerializer.Serialize(this, Format)));
            return;
        }

        TextTable.Print(["NODE", "ADDRESS", "ROLE", "LAG", "RELEASE", "CERTIFICATE UNTIL"], Nodes.Select(Cells));
        Console.WriteLine();
        if (LastBackup is not null)
        {
            var restorable = RestorableUntil is null ? "" : $" Writes can be restored until {RestorableUntil:u}.";
            Console.WriteLine($"Last backup: {LastBackup:u}.{restorable}");
        }
        else if (!Checks.Any(check => check.Name == Check.Backups.Name && check.State == CheckStates.Off))
        {
            Console.WriteLine("No node reports a backup. 'restreplicas backups' looks in the backup location.");
        }

        if (AuthorityExpires is not null)
        {
            Console.WriteLine($"The authority is valid until {Day(AuthorityExpires)}.");
        }

        foreach (var copy in Copies)
        {
            Console.WriteLine(Printable.Of(copy));
        }

        CheckReport.Print(Checks, Tolerates, Console.Out);
    }

    private static string?[] Cells(StatusRow node) =>
        [node.Name, node.Url, node.Role, Lag(node), node.Release, Day(node.CertificateExpires)];

    private static string? Lag(StatusRow node) => node.SilentMs is { } silence
        ? string.Create(CultureInfo.InvariantCulture, $"{node.LagEntries}, silent for {silence / 1000:0} s")
        : node.LagEntries?.ToString(CultureInfo.InvariantCulture);

    private static string? Day(DateTime? time) => time?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}

/// <param name="Role"><c>leader</c>, <c>follower</c>, <c>learner</c>, <c>waiting</c> for a cluster, or <c>unreachable</c>.</param>
internal sealed record StatusRow(string Name, string? Url, string Role, long? LagEntries, string? Release, DateTime? CertificateExpires)
{
    /// <inheritdoc cref="ClusterNode.SilentMs"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? SilentMs { get; init; }
}
