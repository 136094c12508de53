using RestReplicas.Harness.BulkChanges;

namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>
/// Runs bulk increments during each event of an upgrade, and checks that no document is changed twice. One is sent in parts, as the
/// released clients send it, and one by its key alone. Below level 9, the outcome of either may stay unknown.
/// </summary>
internal sealed class BulkChangeUpgrade(TestCluster cluster, Random random) : IDisposable
{
    private const int MaxTries = 10;

    private readonly HttpClient _http = new() { Timeout = Eventually.Limit };
    private readonly List<Change> _changes = [];

    /// <summary>
    /// Causes the event once both changes have made a step. The change in parts does not end before the event has. The other change
    /// cannot be held, so the result says whether the event has interrupted it.
    /// </summary>
    public async Task<(bool IsInterrupted, bool ArePartsFinished)> During(string name, Func<Task> cause)
    {
        var inParts = await CreateChange(acceptsParts: true);
        var byKey = await CreateChange(acceptsParts: false);
        var caused = new TaskCompletionSource();
        var matches = inParts.Documents.Matches.Count;
        inParts.Caller.BetweenParts = () => inParts.Caller.Changed > matches / 2 ? caused.Task : Task.CompletedTask;
        var leader = await cluster.Leader();
        var calls = Task.WhenAll(inParts.Caller.Run(), byKey.Caller.Run());
        foreach (var (documents, _) in (Change[])[inParts, byKey])
        {
            var id = documents.Matches[random.Next(matches / 4)];
            await BulkDocuments.WaitForStep(() => documents.IsIncremented(leader, id), calls);
        }

        await cause();
        caused.SetResult();
        var isFinished = await calls;

        TestContext.Current.TestOutputHelper?.WriteLine($"{name}\n{inParts.Caller}\n{byKey.Caller}");
        await AssertCountsAreTrue(inParts, isFinished[0]);
        await AssertCountsAreTrue(byKey, isFinished[1]);
        var isInterrupted = !isFinished[1] || await HasSeveralTerms(byKey.Documents);
        await Repeat([inParts, byKey]);
        return (isInterrupted, isFinished[0]);
    }

    /// <summary>Moves the leadership during changes, until a transfer has also interrupted the change by key.</summary>
    public async Task TransferDuringChanges(ReplicaProcess from, ReplicaProcess to)
    {
        for (var tries = 0; tries < MaxTries; tries++)
        {
            await Transfer(from);
            if ((await During($"transfer from {from.Name} to {to.Name}", () => Transfer(to))).IsInterrupted)
            {
                return;
            }
        }

        Assert.Fail("Each change has ended before the transfer.");
    }

    public Task Transfer(ReplicaProcess to) => Eventually.Holds(
        async () =>
        {
            await _http.Ask("POST", $"{(await cluster.Leader()).Url}/cluster/transfer?to={to.Name}");
            return await to.Leads();
        },
        () => $"{to.Name} leads");

    public Task RepeatAll() => Repeat(_changes);

    public void Dispose() => _http.Dispose();

    private static async Task AssertCountsAreTrue(Change change, bool isFinished)
    {
        var incremented = await CountIncremented(change);
        if (isFinished)
        {
            Assert.Equal((incremented, change.Documents.Matches.Count), (change.Caller.Changed, incremented + change.Caller.LeftOut));
        }
    }

    /// <summary>Fails if a document was changed twice, or without being a match.</summary>
    private static async Task<int> CountIncremented(Change change)
    {
        var counters = await change.Documents.ReadCounters();
        var twice = counters.Count(each => each.Value > 1);
        Assert.True(twice == 0, $"{twice} documents were incremented twice: {change.Caller}");
        Assert.DoesNotContain(change.Documents.Others, id => counters[id] > 0);
        return counters.Values.Sum();
    }

    /// <summary>
    /// Repeats whole calls with their keys. A leader of 1.0.2776 gets no call in parts: it would end an interrupted part at another
    /// cursor, and then increment twice, as it does without an upgrade.
    /// </summary>
    private async Task Repeat(IEnumerable<Change> changes)
    {
        var isUpgraded = (await cluster.Leader()).Program == Programs.Replica;
        foreach (var change in changes.Where(change => isUpgraded || !change.Caller.AcceptsParts))
        {
            await change.Caller.Run();
            await CountIncremented(change);
        }
    }

    /// <summary>Whether different leaders have written the first match and the last one.</summary>
    private async Task<bool> HasSeveralTerms(BulkDocuments documents)
    {
        var leader = await cluster.Leader();
        var replies = await Task.WhenAll(documents.Read(leader, documents.Matches[0]), documents.Read(leader, documents.Matches[^1]));
        return replies.DistinctBy(reply => reply.Header("ETag").Split('.')[0]).Count() > 1;
    }

    private async Task<Change> CreateChange(bool acceptsParts)
    {
        var documents = await BulkDocuments.Create(cluster, $"c{_changes.Count}", random);
        var caller = new BulkCaller(_http, [.. cluster.Nodes.Select(node => node.Url)], $"{documents.Path}/_patch", BulkDocuments.Increment)
        {
            Key = $"key-{documents.Name}",
            AcceptsParts = acceptsParts,
            Limit = acceptsParts ? random.Next(500, 1000) : null, // in place of the time limit, which ends the parts of a large change
        };
        _changes.Add(new Change(documents, caller));
        return _changes[^1];
    }

    private sealed record Change(BulkDocuments Documents, BulkCaller Caller);
}
