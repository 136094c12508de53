using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.Deployment;

/// <summary>Refuses a deployment before it has changed any machine.</summary>
internal static partial class DeploymentChecks
{
    /// <summary>Allows only plain characters in destinations, because a user's <c>ProxyCommand</c> passes them to a shell.</summary>
    public static void CheckDestinations(ClusterDescription description)
    {
        var names = new Dictionary<string, string>();
        foreach (var (name, node) in description.Nodes)
        {
            if (!Destination().IsMatch(node.SshDestination))
            {
                throw new UserErrorException(
                    $"\"Ssh\" of {name} in {FileNames.Description} must be HOST, USER@HOST or ssh://USER@HOST:PORT. Nothing was changed. "
                    + "Other options belong into ~/.ssh/config.");
            }

            if (!names.TryAdd(node.SshDestination, name))
            {
                throw new UserErrorException(
                    $"{names[node.SshDestination]} and {name} are both on {node.SshDestination}, but a machine's service runs one node. "
                    + $"Nothing was changed. If they are different machines, give each node its own \"Ssh\" in {FileNames.Description}.");
            }
        }
    }

    /// <summary>Refuses to replace the program of a running cluster with which the new program would not work together.</summary>
    /// <param name="reached">The replies to <see cref="SessionAction.Compare"/>, by node.</param>
    public static void CheckUpgrade(IReadOnlyDictionary<string, SessionReply> reached)
    {
        const string StopAll = "Or make a backup, stop all nodes with 'sudo systemctl stop restreplicas', and deploy again. "
            + "See docs/reference/upgrade-notes.md (Older data).";
        var previous = NumberOf(ProductVersion.Previous);
        foreach (var (name, reply) in reached)
        {
            var (running, deployed) = (NumberOf(reply.Difference!.ReplacedVersion), NumberOf(reply.Difference.Version));
            if (reply.Difference is not { IsRunning: true, ReplacedVersion: not null } || running > previous || deployed <= previous)
            {
                continue;
            }

            if (running < previous)
            {
                throw new UserErrorException(
                    $"{name} runs release {reply.Difference.ReplacedVersion}, "
                    + $"and this program works only beside {ProductVersion.Previous}. "
                    + $"Nothing was changed. Upgrade to {ProductVersion.Previous} first, and finish that upgrade. {StopAll}");
            }

            if (reply.Level < ClusterLevel.OldestServed)
            {
                throw new UserErrorException(
                    $"The cluster is at level {reply.Level}, and this program needs level {ClusterLevel.OldestServed}. Nothing was "
                    + $"changed. Finish the earlier upgrade with 'restreplicas cluster finish-upgrade'. {StopAll}");
            }
        }
    }

    /// <param name="history">The states from which the folder descends.</param>
    /// <param name="replaces">Whether the folder may undo what the machines have.</param>
    public static void Run(IReadOnlyList<PlannedNode> nodes, IReadOnlySet<string> history, bool replaces)
    {
        if (nodes.FirstOrDefault(node => NumberOf(node.Difference.Version) < NumberOf(node.Difference.ReplacedVersion)) is { } newer)
        {
            throw new UserErrorException(
                $"{newer.Name} has release {newer.Difference.ReplacedVersion}, and this program is older: {newer.Difference.Version}. "
                + "Nothing was changed. Deploy with the newer program. To go back on purpose, see docs/operate/upgrade.md.");
        }

        var conflicts = nodes.SelectMany(node => FindConflicts(node.Difference, history), (node, text) => (node.Name, Text: text))
            .GroupBy(conflict => conflict.Text, conflict => conflict.Name)
            .Select(group => $"- {string.Join(", ", group)}: {group.Key}")
            .ToList();
        if (conflicts.Count > 0 && !replaces)
        {
            throw new UserErrorException($"""
                This folder would undo changes on the machines. Nothing was changed.
                {string.Join('\n', conflicts)}
                Get the newest copy of the cluster's folder, and repeat your changes there. To undo the others' changes, add --replace.
                """);
        }
    }

    private static IEnumerable<string> FindConflicts(NodeDifference node, IReadOnlySet<string> history)
    {
        if (node.Record is { } record && !history.Contains(record.State))
        {
            yield return "The last deployment came from another copy of the folder, and this one does not descend from it.";
        }
        else if (node.Revision < node.InstalledRevision)
        {
            yield return $"Revision {node.InstalledRevision} is installed, and this folder has only {node.Revision}.";
        }
        else if (node.Revision == node.InstalledRevision && node.ChangedFiles.Count > 0)
        {
            yield return $"The same revision is installed, but differs in {string.Join(", ", node.ChangedFiles)}.";
        }

        if (node.LostKeys.Count > 0)
        {
            yield return $"These API keys are not revoked, but the folder lacks them: {string.Join(", ", node.LostKeys)}.";
        }
    }

    private static Version NumberOf(string? release) =>
        Version.TryParse(release?.Split('-', '+')[0], out var number) ? number : new Version(0, 0);

    [GeneratedRegex(@"\A(?![^:]*:\d+\z)[\w:][\w.@:/\[\]+-]*\z")]
    private static partial Regex Destination();
}
