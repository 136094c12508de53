using System.CommandLine;
using RestReplicas.Api.Cluster;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>The command <c>cluster compact</c>. Each node decides by itself whether the cluster can do without it.</summary>
internal sealed class CompactCommand(ClusterApi api, bool mayPause, CancellationToken stop)
{
    private const string Examples = """
        Examples:
          restreplicas cluster compact              all nodes in turn, the leader last; writes go on
          restreplicas cluster compact n2           one node
          restreplicas cluster compact --pause      with one or two voters, writes pause; this accepts that without a question

        A node needs free disk space for a copy of its data. It keeps its vote, its log and its history.
        """;

    /// <summary>The time for an election, or for a voter to catch up the last seconds.</summary>
    private static readonly TimeSpan RefusalLimit = TimeSpan.FromSeconds(30);

    public static Command Create(Option<Uri[]> nodes)
    {
        var names = new Argument<string[]>("NAME") { Description = "Only these nodes" };
        var pause = new Option<bool>("--pause") { Description = "Compact even if all writes must pause meanwhile" };
        var command = new CommandWithExamples("compact", "Returns unused space to the nodes' disks.", Examples) { names, pause, nodes };
        ClusterCredentials.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            using var api = ClusterTarget.Of(parsed, nodes).OpenApi();
            await new CompactCommand(api, parsed.GetValue(pause), stop).Run(parsed.GetValue(names) ?? []);
        });
        return command;
    }

    private async Task Run(string[] names)
    {
        var state = await api.Read(stop);
        if (Array.Find(names, name => state.Find(name) is null) is { } unknown)
        {
            throw ClusterChanges.UnknownNode(state, unknown);
        }

        // Compact a node that is behind or low on space first, because the majority needs that node while the others compact.
        var chosen = state.Nodes.Where(node => names.Length == 0 || names.Contains(node.Name));
        var left = new Queue<ClusterNode>(chosen.OrderBy(node => (node.Name == state.Leader, node.IsReady, node.StorageLow != true)));
        if (left.FirstOrDefault(node => !node.Reachable) is { } absent)
        {
            throw new UserErrorException($"{absent.Name} does not answer. Nothing was changed. Start it first.");
        }

        try
        {
            while (left.TryPeek(out var node))
            {
                await Compact(node, hasSpareVoter: state.Voters >= 3);
                left.Dequeue();
                if (left.Count > 0 && node.IsReady && await CatchUpWait.Until(api, node.Name, stop) is { } obstacle)
                {
                    throw new UserErrorException(obstacle);
                }
            }
        }
        catch (UserErrorException error)
        {
            var advice = left.Count > 1 ? " To go on with some of them, add their names to the command." : "";
            throw new UserErrorException($"{error.Message}\nNot compacted: {string.Join(", ", left.Select(node => node.Name))}.{advice}");
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && left.Count > 0)
        {
            var rest = string.Join(", ", left.Select(node => node.Name));
            throw new UserErrorException($"Interrupted. A node that has begun still finishes. Not known to be compacted: {rest}.");
        }
    }

    private async Task Compact(ClusterNode node, bool hasSpareVoter)
    {
        ProgressBar.Say($"Compacting {node.Name}.");
        if (await Waiting.Until(() => Attempt(node, hasSpareVoter), RefusalLimit, stop) is { } obstacle)
        {
            throw new UserErrorException(obstacle);
        }
    }

    /// <summary>Returns the node's refusal; null if it has compacted.</summary>
    private async Task<string?> Attempt(ClusterNode node, bool hasSpareVoter)
    {
        var (refusal, body) = await api.Compact(node, mayPause, stop);
        if (refusal is { Parameter: CompactionHandler.Pause })
        {
            if (hasSpareVoter)
            {
                return $"{refusal.Detail} Get the other voters ready, or add --pause.";
            }

            await Confirm(refusal.Detail);
            (refusal, body) = await api.Compact(node, mayPause: true, stop);
        }

        if (refusal is null)
        {
            var done = JsonSerializer.Deserialize<CompactionBody>(body, JsonSerializerOptions.Web)!;
            Console.WriteLine(Printable.Of($"{node.Name}: from {done.BytesBefore / 1e6:N1} MB to {done.BytesAfter / 1e6:N1} MB."));
        }

        return refusal?.Detail;
    }

    private async Task Confirm(string warning)
    {
        if (Console.IsInputRedirected)
        {
            throw new UserErrorException($"{warning} To accept that, add --pause.");
        }

        await Console.Error.WriteAsync($"{Printable.Of(warning)} Compact now? [y/N] ");
        var answer = await Task.Run(Console.ReadLine, stop).WaitAsync(stop);
        if (answer?.Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new UserErrorException("Cancelled.");
        }
    }
}
