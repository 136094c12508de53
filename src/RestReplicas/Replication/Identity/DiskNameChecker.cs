using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication.Identity;

/// <summary>
/// Checks the node's name against its disk. A disk votes under one name only: otherwise a copied directory could vote twice in one term.
/// </summary>
internal sealed class DiskNameChecker(PeerClient peers, ClusterOptions options, NodeOptions node)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly NodeName _self = new(node.Name);

    /// <summary>Throws <see cref="StartupException"/> if another node runs with the same disk id.</summary>
    public async Task RefuseCopy(ClusterConfiguration? configuration, DiskId disk, CancellationToken cancellationToken)
    {
        var original = await FindOriginal(configuration, disk, cancellationToken);
        if (original is null && OtherUrlOfThisName() is { } elsewhere)
        {
            original = IfHasDisk(await peers.GetStatus(elsewhere, Timeout, cancellationToken), disk);
        }

        if (original is not null)
        {
            throw new StartupException(CopyOf(original).Detail);
        }
    }

    /// <summary>Returns the problem with this node's name, and how to fix it; null if the name is correct.</summary>
    public async Task<Diagnostic?> FindProblem(ClusterConfiguration? configuration, DiskId disk, CancellationToken cancellationToken)
    {
        if (VotesAs(configuration, disk) is { } name)
        {
            if (await FindOriginal(configuration, disk, cancellationToken) is { } original)
            {
                return CopyOf(original);
            }

            return new(
                $"The disk in '{node.DataDirectory}' votes as {name}, and this node is called {_self}{CaseHint(name.Value)}, "
                + "so it does not vote.",
                $"Set Node:Name={name}: that is a setting and need not be the host's name, and addresses may change at any time.");
        }

        if (options.VoterNames.Contains(_self) || !options.Voters.Keys.Any(DiffersOnlyInCase))
        {
            return null;
        }

        return new(
            $"Cluster:Voters names {string.Join(", ", options.VoterNames)}, and this node is called {_self}{CaseHint(node.Name)}, "
            + "so it is none of them.",
            "Write the name in the same way in Node:Name and Cluster:Voters.");
    }

    /// <summary>The URL that <c>Cluster:Voters</c> has for this node's name. Null if there is none, or if it is this node's own.</summary>
    private Uri? OtherUrlOfThisName()
    {
        if (!options.Voters.TryGetValue(node.Name, out var url) || !Uri.TryCreate(url, UriKind.Absolute, out var elsewhere))
        {
            return null;
        }

        return elsewhere != new Uri(node.PeerUrl) ? elsewhere : null;
    }

    /// <summary>Returns the status of the node that runs with this disk under the disk's other name; null if none responds.</summary>
    private async Task<PeerStatus?> FindOriginal(ClusterConfiguration? configuration, DiskId disk, CancellationToken cancellationToken)
    {
        if (VotesAs(configuration, disk) is not { } name)
        {
            return null;
        }

        return IfHasDisk(await peers.GetStatus(name, Timeout, cancellationToken), disk);
    }

    private static PeerStatus? IfHasDisk(PeerStatus? status, DiskId disk) =>
        status is not null && status.Disk == disk.ToString() ? status : null;

    /// <summary>The other name that this disk votes under. Null if it votes under this node's name, or does not vote.</summary>
    private NodeName? VotesAs(ClusterConfiguration? configuration, DiskId disk) =>
        configuration?.Voters.FirstOrDefault(voter => voter.Disk == disk) is { } voter && voter.Name != _self ? voter.Name : null;

    private bool DiffersOnlyInCase(string name) => string.Equals(name, node.Name, StringComparison.OrdinalIgnoreCase);

    private string CaseHint(string name) => DiffersOnlyInCase(name) ? " (only upper and lower case differ)" : "";

    private Diagnostic CopyOf(PeerStatus original) => new(
        $"'{node.DataDirectory}' is a copy of the data directory of {original.Name}, which runs at {original.PeerUrl}: a disk votes once.",
        "Start this node with an empty directory; it then gets the data from the leader.");
}
