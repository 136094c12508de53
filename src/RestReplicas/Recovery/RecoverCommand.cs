using RestReplicas.Configuration.Loading;
using RestReplicas.Peers;
using RestReplicas.Storage;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Recovery;

/// <summary>
/// <c>RestReplicas recover</c> (PROTOCOL.md, Restored clusters): creates a new cluster from one disk or from a backup. It never
/// prompts, and changes nothing if it fails.
/// </summary>
internal static class RecoverCommand
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Throws <see cref="StartupException"/> with a sentence for the operator if it refuses.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> Run(IReadOnlyList<string> args, Invocation? invocation = null)
    {
        invocation ??= Invocation.Direct;
        if (args.Contains("--help"))
        {
            Console.WriteLine(invocation.Adapt(RecoverArguments.Help));
            return 0;
        }

        var arguments = RecoverArguments.Read(args, invocation);
        var responding = arguments.Force ? [] : await RespondingVoters(arguments);
        if (responding.Count > 0)
        {
            throw new StartupException(
                $"{string.Join(" and ", responding)} still {(responding.Count == 1 ? "answers" : "answer")}: stop all nodes first. Nothing was changed. (--force recovers anyway.)");
        }

        var source = new RestoreSource(arguments, arguments.Cluster.Name, voters => RefuseUnknown(arguments, voters, invocation));
        var restored = await source.Restore();
        foreach (var line in Report(arguments, restored.Data))
        {
            Console.WriteLine(line);
        }

        if (restored.Missing is { } missing)
        {
            await Console.Error.WriteLineAsync(
                $"The restore is incomplete: it ends at {restored.Data.Last}. {missing} Start the node only if that state will do. "
                + $"Otherwise mend the cause, empty '{arguments.Data}', and recover again.");
        }

        return restored.ExitCode;
    }

    /// <summary>The voters whose address accepts a connection: they may be running.</summary>
    private static async Task<IReadOnlyList<string>> RespondingVoters(RecoverArguments arguments)
    {
        var others = arguments.Cluster.Voters.Where(v => v.Key != arguments.Name.Value).ToList();
        var answers = await Task.WhenAll(others.Select(voter => Uri.TryCreate(voter.Value, UriKind.Absolute, out var url)
            ? PeerProbe.Connect(url, ProbeTimeout)
            : throw new StartupException($"Cluster:Voters:{voter.Key} must be the http URL of that node's peer listener.")));
        return [.. others.Zip(answers).Where(o => o.Second == SocketError.Success).Select(o => $"{o.First.Key} ({o.First.Value})")];
    }

    /// <summary>
    /// Throws <see cref="StartupException"/> if the address of a voter is unknown, because that voter may be running. <c>--force</c> allows it.
    /// </summary>
    private static void RefuseUnknown(RecoverArguments arguments, IReadOnlyList<Voter> voters, Invocation invocation)
    {
        var unknown = voters.Select(v => v.Name.Value).Where(name => name != arguments.Name.Value && !arguments.Cluster.Voters.ContainsKey(name)).ToList();
        if (unknown.Count > 0 && !arguments.Force)
        {
            throw new StartupException(
                $"The voters in force include {string.Join(" and ", unknown)}, and Cluster:Voters does not say where they are: "
                + (invocation.SettingsFile is { } file ? $"run this where the node's appsettings.json is (not in {Path.GetDirectoryName(file)}), or add " : "add ")
                + $"{string.Join(' ', unknown.Select(name => $"--Cluster:Voters:{name}=URL"))}, or --force if {(unknown.Count == 1 ? "it is" : "they are")} gone. Nothing was changed.");
        }
    }

    private static IEnumerable<string> Report(RecoverArguments arguments, RecoveryResult recovered)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds(recovered.LastTimestamp);
        var age = DateTimeOffset.UtcNow - time;
        var unapplied = recovered.Last.Index - recovered.Applied.Index;
        yield return $"Recovered into '{arguments.Data}': {arguments.Name} is the only voter of a new cluster ({recovered.Cluster}), at term {recovered.Term}.";
        yield return $"Its log goes through {recovered.Last}; applied is {recovered.Applied}."
            + (unapplied == 0 ? "" : $" The {unapplied} entries in between were not known here to be committed; they are kept, and will be committed.");
        yield return recovered.Last.Index == 0 ? "It holds nothing."
            : string.Create(CultureInfo.InvariantCulture, $"Its last entry is of {time:yyyy-MM-dd HH:mm:ss} UTC, {age.TotalHours:F1} hours ago. Whatever was acknowledged after it, by other disks, is lost.");
        if (recovered.Expired > 0)
        {
            yield return $"Documents that have expired since then, and so are deleted when it starts: {recovered.Expired}.";
        }

        if (recovered.Voters.Where(v => v.Name != arguments.Name).Select(v => v.Name.Value).ToList() is { Count: > 0 } others)
        {
            yield return $"Start it; then start {string.Join(" and ", others)} with empty data directories, and make them voters: PUT /cluster/voters/{others[0]}.";
        }
    }
}
