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
            var names = string.Join(" and ", responding);
            var answer = responding.Count == 1 ? "answers" : "answer";
            throw new StartupException($"{names} still {answer}: stop all nodes first. Nothing was changed. (--force recovers anyway.)");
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
        var answers = await Task.WhenAll(others.Select(voter => Probe(voter.Key, voter.Value)));
        var responding = others.Where((_, i) => answers[i] == SocketError.Success);
        return [.. responding.Select(voter => $"{voter.Key} ({voter.Value})")];
    }

    private static Task<SocketError> Probe(string name, string address)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var url))
        {
            throw new StartupException($"Cluster:Voters:{name} must be the http URL of that node's peer listener.");
        }

        return PeerProbe.Connect(url, ProbeTimeout);
    }

    /// <summary>
    /// Throws <see cref="StartupException"/> if the address of a voter is unknown, because that voter may be running. <c>--force</c> allows
    /// it.
    /// </summary>
    private static void RefuseUnknown(RecoverArguments arguments, IReadOnlyList<Voter> voters, Invocation invocation)
    {
        var unknown = voters
            .Select(voter => voter.Name.Value)
            .Where(name => name != arguments.Name.Value && !arguments.Cluster.Voters.ContainsKey(name))
            .ToList();
        if (unknown.Count == 0 || arguments.Force)
        {
            return;
        }

        var names = string.Join(" and ", unknown);
        var runElsewhere = invocation.SettingsFile is { } file
            ? $"run this where the node's appsettings.json is (not in {Path.GetDirectoryName(file)}), or "
            : "";
        var settings = string.Join(' ', unknown.Select(name => $"--Cluster:Voters:{name}=URL"));
        var theyAre = unknown.Count == 1 ? "it is" : "they are";
        throw new StartupException(
            $"The voters in force include {names}, and Cluster:Voters does not say where they are: "
            + $"{runElsewhere}add {settings}, or --force if {theyAre} gone. Nothing was changed.");
    }

    private static IEnumerable<string> Report(RecoverArguments arguments, RecoveryResult recovered)
    {
        yield return $"Recovered into '{arguments.Data}': {arguments.Name} is the only voter of a new cluster ({recovered.Cluster}), "
            + $"at term {recovered.Term}.";
        yield return DescribeLog(recovered);
        yield return DescribeLastEntry(recovered);
        if (recovered.Expired > 0)
        {
            yield return $"Documents that have expired since then, and so are deleted when it starts: {recovered.Expired}.";
        }

        var others = recovered.Voters.Where(voter => voter.Name != arguments.Name).Select(voter => voter.Name.Value).ToList();
        if (others.Count > 0)
        {
            yield return $"Start it; then start {string.Join(" and ", others)} with empty data directories, "
                + $"and make them voters: PUT /cluster/voters/{others[0]}.";
        }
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

    private static string DescribeLastEntry(RecoveryResult recovered)
    {
        if (recovered.Last.Index == 0)
        {
            return "It holds nothing.";
        }

        var time = DateTimeOffset.FromUnixTimeMilliseconds(recovered.LastTimestamp);
        var age = DateTimeOffset.UtcNow - time;
        var when = string.Create(CultureInfo.InvariantCulture, $"{time:yyyy-MM-dd HH:mm:ss} UTC, {age.TotalHours:F1} hours ago");
        return $"Its last entry is of {when}. Whatever was acknowledged after it, by other disks, is lost.";
    }
}
