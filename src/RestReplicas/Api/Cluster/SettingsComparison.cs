using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Compares a node's settings with those of the voters. A node has a finding unless most nodes agree with it, so the finding names the node
/// that is the odd one out.
/// </summary>
/// <param name="others">The other nodes' settings, by their names.</param>
internal sealed class SettingsComparison(SharedSettings own, IReadOnlyDictionary<string, SharedSettings> others)
{
    /// <summary>The time without a change after which different keys are no longer taken for a delivery that is under way.</summary>
    public static readonly TimeSpan KeyDelivery = TimeSpan.FromMinutes(10);

    private const string Deploy = "restreplicas cluster deploy";

    public IEnumerable<(Topic Topic, Diagnostic? Diagnostic)> Run() =>
    [
        (Topics.LeaseSetting, OfSwitch(each => each.HasRedis, "Lease:Redis", "A node without it campaigns without the lease.")),
        (Topics.BackupSetting, OfSwitch(each => each.HasBackups, "Backups:To", "Backups stop while the nodes that have it are down.")),
        (Topics.ReadSetting, OfSwitch(each => each.HasCurrentReads, "Reads:Current", "A read at a node without it can miss a write.")),
        (Topics.KeysDiffer, OfKeys()),
    ];

    private Diagnostic? OfSwitch(Func<SharedSettings, bool> isSet, string setting, string consequence)
    {
        if (FindDiffering(isSet) is not { } names)
        {
            return null;
        }

        var problem = isSet(own) ? $"This node has {setting}, unlike {names}." : $"This node lacks {setting}, unlike {names}.";
        return new(problem, $"{consequence} Unless you intend that, give all nodes the same setting.", Severity.Note);
    }

    private Diagnostic? OfKeys()
    {
        if (FindDiffering(each => each.Keys) is not { } names)
        {
            return null;
        }

        var hasSettled = others.Values.Append(own).All(each => each.KeysAge >= KeyDelivery);
        var (problem, consequence) = own.Keys is null
            ? ($"This node requires no API key, unlike {names}.", "So everybody who reaches it can use it.")
            : ($"This node accepts other API keys than {names}.", "So a key can work at one node, and get 401 or 403 at the next.");
        var advice = $"{consequence} Give all nodes the same keys file and Access:Keys. With a cluster's folder, '{Deploy}' does that.";
        return new(problem, advice, hasSettled ? Severity.Warning : Severity.Note) { Commands = [Deploy] };
    }

    /// <summary>Returns the names of the nodes with another value; null if more than half of all nodes have this node's value.</summary>
    private string? FindDiffering<T>(Func<SharedSettings, T> valueOf)
    {
        var differing = others.Where(other => !Equals(valueOf(other.Value), valueOf(own))).Select(other => other.Key).ToList();
        var isInMajority = differing.Count * 2 < others.Count + 1;
        return isInMajority ? null : string.Join(", ", differing.Order(StringComparer.Ordinal));
    }
}
