using RestReplicas.Client;
using RestReplicas.Harness.BulkChanges;

namespace RestReplicas.Clients.Tests.BulkChanges;

/// <summary>
/// The leader gets SIGKILL while it writes the steps of a bulk change, beside another writer. Each match is changed exactly once, the
/// counts are true, and a repeat of the whole call with its key changes nothing. <c>SEED</c> chooses the matches and the step.
/// </summary>
[Collection(TimeLimits.Name)]
public sealed class BulkChangeCrashTests : ClusterTest
{
    /// <summary>A change can end before the kill, or have an unknown outcome if it has no key. The test then makes another one.</summary>
    private const int MaxTries = 10;

    private static readonly int Seed = int.Parse(Environment.GetEnvironmentVariable("SEED") ?? "1", CultureInfo.InvariantCulture);

    private static readonly (Way, BulkKind)[] MainCases =
    [
        (Way.Key, BulkKind.Increment), (Way.Cursor, BulkKind.Deletion), (Way.KeyAndCursor, BulkKind.Restore), (Way.Key, BulkKind.Erasure),
        (Way.HaproxyWithKey, BulkKind.Increment), (Way.HaproxyWithoutKey, BulkKind.Increment),
        (Way.DotNet, BulkKind.Increment), (Way.JavaScript, BulkKind.Increment),
    ];

    private readonly Random _random = new(Seed);
    private TestCluster _cluster = null!;
    private HaproxyProcess _haproxy = null!;
    private HttpClient _http = null!;
    private int _collections;

    private enum Way
    {
        Key,
        Cursor,
        KeyAndCursor,
        HaproxyWithKey,
        HaproxyWithoutKey,
        DotNet,
        JavaScript,
    }

    [Fact, Tier(Tier.Full)]
    public Task A_bulk_change_happens_exactly_once_if_its_leader_is_killed() => Check(MainCases);

    /// <summary>The clients have no erasure by a filter.</summary>
    [Fact, Tier(Tier.Extended)]
    public Task Every_kind_of_bulk_change_happens_exactly_once_for_every_caller_if_its_leader_is_killed() => Check(
        from way in Enum.GetValues<Way>()
        from kind in Enum.GetValues<BulkKind>()
        where kind != BulkKind.Erasure || way is not (Way.DotNet or Way.JavaScript)
        select (way, kind));

    private static void Print(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);

    private async Task Check(IEnumerable<(Way, BulkKind)> cases)
    {
        Needs.Programs("haproxy", "node");
        Print($"SEED={Seed}");
        _cluster = await StartCluster(new() { Settings = { ["Writes__OnFollower"] = "Forward" } });
        _haproxy = Own(await HaproxyProcess.Start(_cluster));
        _http = Own(new HttpClient { Timeout = Eventually.Limit });
        foreach (var (way, kind) in cases)
        {
            for (var tries = 1; !await TryCheck(way, kind); tries++)
            {
                Assert.True(tries < MaxTries, $"{way}, {kind}: no change was both interrupted and finished.");
            }
        }
    }

    /// <summary>Returns whether the kill has hit the change, and the caller has finished it.</summary>
    private async Task<bool> TryCheck(Way way, BulkKind kind)
    {
        var documents = await BulkDocuments.Create(_cluster, $"c{++_collections}", _random);
        var change = new ModelledChange(_cluster, _http, documents, kind);
        await change.Prepare();
        var key = way is Way.Cursor or Way.HaproxyWithoutKey ? null : $"key-{documents.Name}";
        var caller = way is Way.DotNet or Way.JavaScript ? null : CallerOf(way, change, key);
        Func<Task<long?>> send = way switch
        {
            Way.DotNet => async () => await SendWithDotNet(change, key),
            Way.JavaScript => async () => await SendWithJavaScript(change, key!),
            _ => async () => await caller!.Run() ? caller.Changed : null,
        };

        var early = documents.Matches[_random.Next(documents.Matches.Count / 3)];
        var late = documents.Matches[documents.Matches.Count * 3 / 4];
        var leader = await _cluster.Leader();
        var call = send();
        var writing = change.WriteBeside(call, new Random(_random.Next()), early, late);
        bool CanContinue() => way != Way.Cursor || caller!.HasCursor;
        await BulkDocuments.WaitForStep(async () => CanContinue() && await change.HasPassed(leader, early), call);
        var isHit = !call.IsCompleted && await TryKillBefore(leader, change, late);
        var changed = await call;
        await writing;
        await _cluster.AllReady();
        Print($"{way}, {kind}: {(isHit ? "killed" : "not killed")} after {early}, {changed} of {documents.Matches.Count}\n{caller}");

        Assert.True(changed is not null || key is null, "A change with a key has an unknown outcome.");
        await (kind == BulkKind.Erasure ? CheckErasure(change, caller!) : CheckResult(change, changed));
        if (key is not null && kind != BulkKind.Erasure)
        {
            await CheckRepeat(documents, send);
        }

        return isHit && changed is not null;
    }

    /// <summary>
    /// Kills the leader and starts it again, unless the change has reached the document. The leader is frozen while the followers are
    /// asked, so the kill meets the state that they report. They lack at most the last steps, and more than four follow the document.
    /// </summary>
    private async Task<bool> TryKillBefore(ReplicaProcess leader, ModelledChange change, string id)
    {
        leader.Process.Freeze();
        var passed = await Task.WhenAll(_cluster.Nodes.Except([leader]).Select(node => change.HasPassed(node, id)));
        if (passed.Contains(true))
        {
            leader.Process.Thaw();
            return false;
        }

        await leader.Kill();
        leader.Start();
        await leader.WaitUntilLive();
        return true;
    }

    private static async Task CheckResult(ModelledChange change, long? changed)
    {
        await change.AssertChangedOnce(isFinished: changed is not null);
        if (changed is not null)
        {
            Assert.Equal(change.Documents.Matches.Count, changed);
        }
    }

    /// <summary>An erasure that could not search the killed node must be repeated. A lost beginning is not counted.</summary>
    private static async Task CheckErasure(ModelledChange change, BulkCaller caller)
    {
        var matches = change.Documents.Matches.Count;
        Assert.InRange(caller.Changed, caller.HasLostBeginning ? 0 : matches, matches);
        if (caller.HasUnsearched)
        {
            Assert.True(await caller.Run());
        }

        await change.AssertChangedOnce(isFinished: true);
    }

    /// <summary>Even a new match must stay as it is.</summary>
    private async Task CheckRepeat(BulkDocuments documents, Func<Task<long?>> send)
    {
        await _cluster.Put($"{documents.Path}/new", """{"selected":true,"n":0}""");
        var before = await documents.ReadCounters();

        Assert.Equal(documents.Matches.Count, await send());

        Assert.Equal([.. before], (await documents.ReadCounters()).ToList());
    }

    private BulkCaller CallerOf(Way way, ModelledChange change, string? key)
    {
        string[] nodes = [.. _cluster.Nodes.Select(node => node.Url)];
        _random.Shuffle(nodes);
        var isErasure = change.Kind == BulkKind.Erasure;
        var hasParts = way is Way.Cursor or Way.KeyAndCursor;
        return new(_http, way is Way.HaproxyWithKey or Way.HaproxyWithoutKey ? [_haproxy.Url] : nodes, change.Route, change.Fields)
        {
            Key = key,
            AcceptsParts = hasParts,
            Limit = hasParts && !isErasure ? _random.Next(500, 1000) : null,
            FirstTimeout = hasParts && isErasure ? 20 : 60_000, // an erasure has no limit, so only the time ends its part
            IsAlwaysRepeatable = isErasure,
        };
    }

    private async Task<long> SendWithDotNet(ModelledChange change, string? key)
    {
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = NodeUrls(), Timeout = Eventually.Limit });
        var collection = store.Collection<Item>(change.Documents.Name);
        var matches = collection.Where(item => item.Selected);
        if (change.Kind == BulkKind.Restore)
        {
            return (await collection.UndoAsync(change.Deletion, $"selected=true", key, Cancelled)).Restored;
        }

        return change.Kind == BulkKind.Deletion
            ? await matches.DeleteAsync(all: false, key, Cancelled)
            : (await matches.PatchAsync(patch => patch.Increment(item => item.N, 1), all: false, key, Cancelled)).Patched;
    }

    private async Task<long> SendWithJavaScript(ModelledChange change, string key)
    {
        var collection = change.Documents.Name;
        var changed = await JavaScript.InNode("bulk.mjs", "change", NodeUrls(), collection, $"{change.Kind}", key, change.Deletion);
        return long.Parse(changed, CultureInfo.InvariantCulture);
    }

    private string NodeUrls() => string.Join(',', _cluster.Nodes.Select(node => node.Url));

    private sealed record Item(bool Selected, int N);
}
