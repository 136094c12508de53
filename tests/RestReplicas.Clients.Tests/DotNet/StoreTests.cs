using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>What programs do with a <see cref="ReplicaStore"/>, on real nodes that are all well.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class StoreTests(ServedCluster cluster) : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 22, 12, 0, 0, TimeSpan.Zero);

    private readonly ReplicaStore _store = new(new ReplicaStoreOptions { Nodes = string.Join(',', cluster.Urls), Timeout = Eventually.Limit });

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Documents_are_added_read_replaced_patched_and_removed()
    {
        var counters = _store.Collection<Counter>("dotnet-documents");
        var added = await counters.AddAsync(new("one", 1), Cancelled);
        Assert.Equal(added, await counters.GetAsync(added.Id, cancellationToken: Cancelled));

        var replaced = await counters.PutAsync(added.Id, new("one", 2), ifVersion: added.Version, cancellationToken: Cancelled);
        var patched = await counters.PatchAsync(added.Id, """{"count":3}""", ifVersion: replaced.Version, cancellationToken: Cancelled);
        Assert.Equal(new(added.Id, new("one", 3), patched), await counters.GetAsync(added.Id, ReadConsistency.Linearizable, Cancelled));
        var refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.AddAsync(added.Id, new("two", 1), cancellationToken: Cancelled));
        Assert.Equal((HttpStatusCode.PreconditionFailed, "precondition-failed", patched, WriteOutcome.NotApplied), (refusal.StatusCode, refusal.Problem, refusal.CurrentVersion, refusal.Outcome));

        await _store.CreateBatch().Patch(counters, added.Id, """[{"op":"test","path":"/count","value":3}]""", patched).Check(counters, "none", null).ExecuteAsync(cancellationToken: Cancelled);
        Assert.True(await counters.DeleteAsync(added.Id, cancellationToken: Cancelled));
        Assert.False(await counters.DeleteAsync(added.Id, cancellationToken: Cancelled));
        Assert.Null(await counters.GetAsync(added.Id, cancellationToken: Cancelled));
        refusal = await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.UpdateAsync(added.Id, counter => counter, Cancelled));
        Assert.Equal(HttpStatusCode.NotFound, refusal.StatusCode);
    }

    [Fact]
    public async Task ListAsync_SummarizeAsync_and_ChangesAsync_cover_all_documents_across_pages()
    {
        var counters = _store.Collection<Counter>("dotnet-lists");
        var position = await _store.GetPositionAsync(Cancelled);
        await Parallel.ForAsync(0, 250, Cancelled, async (i, stop) => await counters.PutAsync($"c{i}", new(i % 2 == 0 ? "even & so" : "odd", i), cancellationToken: stop));

        var even = await counters.ListAsync($"owner={"even & so"}&sort=-count&limit=20", cancellationToken: Cancelled).Select(counter => counter.Value.Count).ToListAsync(Cancelled);
        Assert.Equal(Enumerable.Range(0, 125).Select(i => 248 - (2 * i)), even);

        var groups = await counters.SummarizeAsync($"count[lt]={100}&group=owner&sum=count&max=count", cancellationToken: Cancelled);
        Assert.Equal([("even & so", 50, 2450, 98), ("odd", 50, 2500, 99)], groups.Select(group => (group.By["owner"].GetString(), group.Count, group.Sum["count"], group.Max["count"])));

        var changes = await counters.ChangesAsync(position, Cancelled).Take(250).ToListAsync(Cancelled);
        Assert.Equal(250, changes.Where(change => change.Kind == ChangeKind.Created).Select(change => change.Id).Distinct().Count());
    }

    [Fact]
    public async Task Interpolated_filter_values_match_the_serialized_dates_and_enums()
    {
        var visits = _store.Collection<Visit>("dotnet-filters");
        await visits.PutAsync("a", new(Noon, DayOfWeek.Friday, DayOfWeek.Friday, 1), cancellationToken: Cancelled);

        foreach (var (expected, query) in ((int, ListQuery)[])
        [
            (1, $"at={Noon}"), (1, $"at[lte]={Noon.AddDays(1)}"), (0, $"at[gte]={Noon.AddDays(1)}"), (1, $"at[prefix]={Noon:yyyy-MM-dd}"),
            (1, $"day={DayOfWeek.Friday}"), (0, $"day={DayOfWeek.Monday}"), (1, $"named={DayOfWeek.Friday}"), (1, $"named={"Friday"}"), (1, $"count=1&named[in]={DayOfWeek.Monday},{DayOfWeek.Friday}"),
        ])
        {
            Assert.True(expected == await visits.ListAsync(query, cancellationToken: Cancelled).CountAsync(Cancelled), $"{query}");
        }
    }

    [Fact]
    public async Task An_undeserializable_document_throws_UnreadableDocumentException_or_is_skipped_with_OnUnreadable()
    {
        var (visits, raw) = (_store.Collection<Visit>("dotnet-odd"), _store.Collection<JsonElement>("dotnet-odd"));
        await visits.PutAsync("a", new(Noon, default, default, 1), cancellationToken: Cancelled);
        var odd = await _store.CreateBatch().Put(raw, "b", JsonElement.Parse("""{"at":"soon"}""")).Put(visits, "c", new(Noon, default, default, 2)).ExecuteAsync(cancellationToken: Cancelled);
        await visits.PutAsync("d", new(Noon, default, default, 3), cancellationToken: Cancelled);

        var seen = new HashSet<string>();
        foreach (var (position, read) in ((string?, Func<Task>)[])
        [
            (odd, () => visits.ChangesAsync("0", Cancelled).AllAsync(change => seen.Add(change.Id), Cancelled).AsTask()),
            (null, () => visits.ListAsync(cancellationToken: Cancelled).CountAsync(Cancelled).AsTask()),
            (null, () => visits.GetAsync("b", cancellationToken: Cancelled)),
        ])
        {
            var error = await Assert.ThrowsAsync<UnreadableDocumentException>(read);
            Assert.IsType<JsonException>(error.InnerException);
            Assert.True(error.Message.ContainsAll("'b'", "'dotnet-odd'", odd), error.Message);
            Assert.Equal(("dotnet-odd", "b", odd, position, "$.at", 0L, 12L), (error.Collection, error.Id, error.Version, error.Position, error.Path, error.LineNumber, error.BytePositionInLine));
        }

        Assert.Equal(["a", "c"], seen); // all others of its batch
        Assert.Equal("d", (await visits.ChangesAsync(odd, Cancelled).FirstAsync(Cancelled)).Id);

        var unreadable = new List<string>();
        using var patient = new ReplicaStore(new ReplicaStoreOptions { Nodes = $"{cluster.Urls[0]}", Timeout = Eventually.Limit, OnUnreadable = error => unreadable.Add(error.Id) });
        visits = patient.Collection<Visit>("dotnet-odd");
        Assert.Equal(["a", "c", "d"], await visits.ListAsync(consistency: ReadConsistency.Linearizable, cancellationToken: Cancelled).Select(visit => visit.Id).ToListAsync(Cancelled));
        Assert.Equal(["a", "c", "d"], await visits.ChangesAsync("0", Cancelled).Take(3).Select(change => change.Id).ToListAsync(Cancelled));
        Assert.Equal(["b", "b"], unreadable);
    }

    [Fact]
    public async Task Deleted_documents_can_be_read_at_an_earlier_time_and_restored()
    {
        var counters = _store.Collection<Counter>("dotnet-past");
        await _store.CreateBatch().Put(counters, "a", new("one", 1)).Put(counters, "b", new("one", 2)).Put(counters, "c", new("two", 3)).ExecuteAsync(cancellationToken: Cancelled);
        await _store.CreateBatch().Put(counters, "d", new("two", 5)).ExecuteAsync(cancellationToken: Cancelled);
        await _store.CreateBatch().Delete(counters, "d").ExecuteAsync(cancellationToken: Cancelled);
        var before = (await _store.CreateRestorePoint()).ToLocalTime();
        await _store.CreateBatch().Delete(counters, "a").Delete(counters, "b").Delete(counters, "c").ExecuteAsync(cancellationToken: Cancelled);
        await counters.PutAsync("b", new("later", 4), cancellationToken: Cancelled);

        var then = ReadConsistency.AsOf(before);
        Assert.Equal(new("one", 1), (await counters.GetAsync("a", then, Cancelled))!.Value);
        Assert.Null(await counters.GetAsync("d", then, Cancelled));
        var sorted = counters.ListAsync($"owner=one&sort=-count&limit=1", then, Cancelled);
        Assert.Equal(["b", "a"], await sorted.Select(counter => counter.Id).ToListAsync(Cancelled));
        Assert.Equal(["a"], await counters.PreviewRestoreAsync(before, $"owner={"one"}", cancellationToken: Cancelled).Select(counter => counter.Id).ToListAsync(Cancelled));

        var skipped = await counters.PreviewSkippedAsync(before, cancellationToken: Cancelled).SingleAsync(Cancelled);
        Assert.Equal("b", skipped.Id);

        var result = await counters.RestoreAsync(before, $"owner={"one"}", cancellationToken: Cancelled);
        Assert.Equal((1, 1), (result.Restored, result.Skipped));
        Assert.Equal([skipped], result.SkippedDocuments);
        Assert.Equal(new("later", 4), (await counters.GetAsync("b", cancellationToken: Cancelled))!.Value);
        var versions = await counters.VersionsAsync("a", Cancelled).ToListAsync(Cancelled);
        Assert.Equal(["a now", "a before"], versions.Select(version => $"{version.Id} {(version.Until is null ? "now" : "before")}"));
        var until = await _store.CreateRestorePoint();
        Assert.Equal(new(Restored: 2, Skipped: 0), await counters.RestoreAsync(before, until: until, cancellationToken: Cancelled));
    }

    /// <summary>Else each write would have all others begin again: 5,000 times for 100 of them.</summary>
    [Fact]
    public async Task Concurrent_UpdateAsync_calls_on_one_document_are_serialized_and_lose_no_update()
    {
        var (counters, calls) = (_store.Collection<Counter>("dotnet-turns"), 0);
        await counters.PutAsync("one", new("one", 0), cancellationToken: Cancelled);

        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => counters.UpdateAsync("one", counter => counter with { Count = counter.Count + Math.Sign(Interlocked.Increment(ref calls)) }, Cancelled)));

        Assert.Equal(100, (await counters.GetAsync("one", cancellationToken: Cancelled))!.Value.Count);
        Assert.InRange(calls, 100, 200); // another node may come to lead
    }

    private sealed record Visit(DateTimeOffset At, DayOfWeek Day, [property: JsonConverter(typeof(JsonStringEnumConverter))] DayOfWeek Named, int Count);
}
