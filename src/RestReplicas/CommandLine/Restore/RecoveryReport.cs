using RestReplicas.Backups.Restore;
using RestReplicas.Configuration.Loading;
using RestReplicas.Storage.Restore;

namespace RestReplicas.CommandLine.Restore;

/// <summary>Describes what <c>recover</c> has created, and the operator's next step.</summary>
internal static class RecoveryReport
{
    public static IEnumerable<string> Lines(RestoreArguments arguments, RecoveryResult recovered, Invocation invocation)
    {
        yield return $"Recovered into '{arguments.Data}': {arguments.Name} is the only voter of a new cluster ({recovered.Cluster}), "
            + $"at term {recovered.Term}.";
        yield return DescribeLog(recovered);
        yield return DescribeLastEntry(arguments, recovered);
        if (recovered.Expired > 0)
        {
            yield return $"Documents that have expired since then, and so are deleted when it starts: {recovered.Expired}.";
        }

        if (recovered.LaterRevocations > 0)
        {
            yield return $"API keys that were revoked later, and stay revoked: {recovered.LaterRevocations}.";
        }

        if (arguments.IsCopy)
        {
            yield return HowToServeCopy(arguments, invocation);
        }
        else if (recovered.Expected.Count > 0 || arguments.Cluster.VoterNames.Any(name => name != arguments.Name))
        {
            yield return HowToAddVoters(arguments, recovered.Expected);
        }
    }

    private static string HowToServeCopy(RestoreArguments arguments, Invocation invocation)
    {
        const string PeerUrl = "http://127.0.0.1:9181";
        var where = File.Exists(invocation.SettingsFile) ? ", in a folder without an appsettings.json" : "";
        var data = ShellWord.Of(Path.GetFullPath(arguments.Data));
        return $"To run this copy{where}:\n"
            + $"  {invocation.Start} --Cluster:Name={arguments.Cluster.Name} --Node:Name={arguments.Name} --Node:DataDirectory={data} "
            + $"--Node:PublicUrl=http://127.0.0.1:8181 --Node:PeerUrl={PeerUrl} --Cluster:Voters:{arguments.Name}={PeerUrl}";
    }

    /// <param name="expected">The other voters of the recovered data. The settings may name different ones.</param>
    internal static string HowToAddVoters(RestoreArguments arguments, IReadOnlyList<NodeName> expected)
    {
        var configured = arguments.Cluster.VoterNames.Where(name => name != arguments.Name).ToList();
        var added = configured.Except(expected).ToList();
        var others = added.Count > 0 ? configured : expected;
        var withoutVote = arguments.Cluster.ReplaceDisks == DiskReplacement.Automatic ? added : others;
        var votes = withoutVote switch
        {
            [] => "Each gets its vote when it has caught up.",
            _ when withoutVote.Count == others.Count => $"Then give each its vote: PUT /cluster/voters/{withoutVote[0]}.",
            _ => $"Then give a vote to {string.Join(" and ", withoutVote)}: PUT /cluster/voters/{withoutVote[0]}.",
        };
        var exception = arguments.Backups.IsGuarded ? " if they still have the old cluster" : "";
        return $"Next, move the data directories of {string.Join(" and ", others)} aside{exception}, and start all nodes. {votes}";
    }

    private static string DescribeLog(RecoveryResult recovered)
    {
        var positions = $"Its log goes through {recovered.Last}; applied is {recovered.Applied}.";
        var unapplied = recovered.Last.Index - recovered.Applied.Index;
        if (unapplied == 0)
        {
            return positions;
        }

        return $"{positions} The {unapplied} entries in between were not known here to be committed; they are kept, and will be committed.";
    }

    private static string DescribeLastEntry(RestoreArguments arguments, RecoveryResult recovered)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(recovered.LastTimestamp);
        var age = DateTimeOffset.UtcNow - time;
        var when = string.Create(CultureInfo.InvariantCulture, $"{time:yyyy-MM-dd HH:mm:ss.fff} UTC, {age.TotalHours:F1} hours ago");
        var loss = arguments is { IsCopy: false, At: null } ? " Whatever was acknowledged after it, by other disks, is lost." : "";
        return $"Its last entry is of {when}.{loss}";
    }
}
