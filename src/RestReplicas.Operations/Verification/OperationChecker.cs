using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>The result of all checks.</summary>
/// <param name="History">All operations. Unknown outcomes are resolved where possible.</param>
/// <param name="Lost">The number of writes that the nodes report as lost.</param>
/// <param name="Changes">
/// The number of changes in the feed; null if some were trimmed before they were read, so that none was checked.
/// </param>
internal sealed record CheckResult(IReadOnlyList<string> Violations, IReadOnlyList<Operation> History, int Lost, int? Changes);

/// <summary>Runs after all clients and faults: resolves unknown outcomes, reads every node's content, and runs all checks.</summary>
/// <param name="feed">The reader of the change feed. It must have started before the first write.</param>
internal sealed class OperationChecker(IReadOnlyList<Target> nodes, string collection, FeedReader feed, Func<TimeSpan> clock)
{
    public const string Client = "end";
    private const int MaxParallelRequests = 8;

    /// <summary>Whether a lost write may be missing from all rolled-back files, because the only disk that had it was lost.</summary>
    public Func<Operation, bool> Untraceable { get; init; } = _ => false;

    public async Task<CheckResult> Judge(IReadOnlyList<Operation> recorded)
    {
        var (end, contents) = await NodeContent.OfAll(nodes, collection);
        await feed.ReadThrough(end);
        var lacking = nodes.Where((_, i) => !contents[i].Remove(NodeContent.Last)).ToList();
        var history = recorded.ToArray();
        await Parallel.ForAsync(0, history.Length, new ParallelOptions { MaxDegreeOfParallelism = MaxParallelRequests }, async (i, _) =>
        {
            if (history[i] is { Writes: true, At: not null, Outcome: OperationOutcome.Unknown or OperationOutcome.Never })
            {
                history[i] = await ResolveOutcome(history[i]);
            }
        });
        var lost = history.Where(o => o is { Writes: true, At: not null, Outcome: OperationOutcome.Never, Wrong: null }).ToList();

        // The final content of each node counts as one more linearizable read of each document.
        var keys = history.Select(o => o.Key).Concat(contents.SelectMany(content => content.Keys)).Distinct().ToList();
        List<Operation> all = [.. history];
        foreach (var (node, content) in nodes.Zip(contents))
        {
            all.AddRange(keys.Select(key => FinalRead(node, key, content.GetValueOrDefault(key), end)));
        }

        IReadOnlyList<string> violations =
        [
            .. lacking.Select(node =>
                $"{node.Name} lacks the document {NodeContent.Last}, whose write was acknowledged when all clients had stopped"),
            .. await FindUntraced(lost),
            .. await DigestComparison.Disagreements(nodes[0]),
            .. new ReadGuaranteeChecker(all, lost.Select(o => o.At!.Value).ToHashSet()).FindViolations(),
            .. feed.Faults,
            .. feed.IsWhole ? new CommittedChanges(feed.Changes, all).FindViolations() : [],
        ];
        return new(violations, all, lost.Count, feed.IsWhole ? feed.Changes.Count : null);
    }

    /// <summary>Looks up a write's outcome by its position. All nodes must return the same outcome.</summary>
    private async Task<Operation> ResolveOutcome(Operation write)
    {
        var states = new Dictionary<string, JsonElement>();
        foreach (var node in nodes)
        {
            using var response = await node.Http.GetAsync($"v1/_positions/{write.At}");
            if (response.StatusCode != HttpStatusCode.TemporaryRedirect)
            {
                var body = JsonElement.Parse(await response.Content.ReadAsStringAsync());
                states[body.TryGetProperty("state", out var value) ? value.GetString()! : body.GetRawText()] = body;
            }
        }

        if (states.Count != 1 || states.Keys.Single() is not ("committed" or "lost"))
        {
            var outcomes = string.Join(", ", states.Keys);
            return write with { Wrong = $"after all clients have stopped, the nodes do not agree on its outcome: {outcomes}" };
        }

        var (state, details) = states.Single();
        if (state == "lost")
        {
            return write with { Outcome = OperationOutcome.Never };
        }

        // The outcome may be missing, because it is trimmed with the log.
        var outcome = details.GetProperty("outcome");
        var status = outcome.ValueKind == JsonValueKind.Object ? outcome.GetProperty("status").GetInt32() : 0;
        return status switch
        {
            _ when write.Outcome == OperationOutcome.Never =>
                write with { Wrong = "it happened, though its client was told that it certainly did not" },
            0 => write,
            200 or 201 or 204 => write with { Outcome = OperationOutcome.Done },
            404 or 412 => write with { Outcome = OperationOutcome.Declined },
            _ => write with { Wrong = $"an outcome with status {status}" },
        };
    }

    /// <summary>Finds the lost writes that are not in the rolled-back writes of any node, although their clients got a position.</summary>
    private async Task<IEnumerable<string>> FindUntraced(List<Operation> lost)
    {
        if (lost.Count == 0)
        {
            return [];
        }

        var rolledBack = new HashSet<Position>();
        foreach (var node in nodes)
        {
            var response = JsonElement.Parse(await node.Http.GetStringAsync("cluster/rolled-back?limit=1000"));
            foreach (var item in response.GetProperty("items").EnumerateArray())
            {
                rolledBack.Add(Position.Parse(item.GetProperty("position").GetString()!));
            }
        }

        return lost
            .Where(write => !rolledBack.Contains(write.At!.Value) && !Untraceable(write))
            .Select(write => $"lost, but not in any node's rolled-back writes: {write}");
    }

    private Operation FinalRead(Target node, string key, StoredDocument? stored, Position end) => new()
    {
        Client = Client,
        Key = key,
        Kind = OperationKind.Read,
        Level = ReadConsistency.Linearizable,
        Value = stored is null ? null : ResponseParser.Value(stored.Body),
        Version = stored is null ? null : Position.Parse(stored.Version),
        At = end,
        Sent = clock(),
        Ended = clock(),
        Node = $"{node.Name} at the end",
    };
}
