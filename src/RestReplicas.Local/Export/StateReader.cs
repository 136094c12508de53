using RestReplicas.Client;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Local.Export;

/// <summary>Reads the documents of a cluster page by page, and all changes that are made meanwhile.</summary>
/// <param name="collection">Null for all collections.</param>
/// <param name="since">The position of an earlier state: only what changed after it is read. Null for all documents.</param>
/// <param name="at">The moment of the past that is read; null for the present.</param>
internal sealed class StateReader(ReplicaStore store, string? collection, ConsistentState state, string? since = null, string? at = null)
{
    private const int PageSize = 1000;

    /// <summary>The pause before changes are read again. In this time, a leader removes some documents of an emptied collection.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private long _read;
    private bool _wasEmptied; // whether the latest changes emptied a collection
    private bool _isUnsure; // whether a node did not say which collections were emptied

    /// <summary>The number of documents in the pages read so far.</summary>
    public long Read => Interlocked.Read(ref _read);

    /// <summary>The number of documents at the beginning.</summary>
    public long Expected { get; private set; }

    /// <returns>The position of the state.</returns>
    public async Task<string> ReadAll()
    {
        var position = since ?? at ?? await store.GetPositionAsync();
        var counts = await CountDocuments(); // after this linearizable read, all reads of the store include the earlier writes, even on a follower
        if (since is not null)
        {
            counts.Clear();
        }
        else if (collection is not null && counts.Count == 0)
        {
            throw new UserErrorException($"There is no collection '{collection}'.");
        }

        Expected = counts.Values.Sum();
        foreach (var name in counts.Keys)
        {
            await foreach (var document in store.Collection<byte[]>(name).ListAsync($"limit={PageSize}", at is null ? default : ReadConsistency.AsOf(at)))
            {
                state.AddRead(new(name, document.Id, OneLine(document.Value), document.UpdatedAt ?? default, document.ExpiresAt));
                if (Interlocked.Increment(ref _read) % PageSize == 0 && at is null)
                {
                    position = await ReadChanges(position); // now, because the cluster may trim the changes before the last page is read
                }
            }
        }

        if (at is not null)
        {
            return at; // there are no later changes to read, because a past state does not change
        }

        for (var round = 1; ; round++, await Task.Delay(Pause))
        {
            var seen = Position.Parse(await store.GetPositionAsync());
            var now = (await store.GetChanges(collection, "now", wait: default, CancellationToken.None)).Read(WireFormat.Default.ChangePage);
            var end = Position.Parse(now.Next);
            for (_wasEmptied = false; Position.IsBefore(Position.Parse(position), end);)
            {
                position = await ReadChanges(position);
            }

            // After a collection is emptied, the feed reports its documents as deleted later, one by one. An export of changes must wait for these deletes, because
            // it does not know which documents the collection had.
            if (!_wasEmptied && !Position.IsBefore(end, seen) && (since is null || now.Emptied is not { Count: > 0 }))
            {
                state.DeleteExpired();
                if (_isUnsure || now.Emptied is null)
                {
                    ProgressBar.Say("A node of an earlier release has answered. If a collection was emptied (?all=true) in the last minutes, the export may still have its documents: export again.");
                }

                return position;
            }

            if (round == 40)
            {
                ProgressBar.Say($"Waiting until the cluster has reported all deleted documents of {string.Join(", ", now.Emptied ?? [])}.");
            }
        }
    }

    public async Task<IReadOnlyList<ExportedIndex>> ReadIndexes(IEnumerable<string> collections)
    {
        var indexes = new List<ExportedIndex>();
        foreach (var name in collections)
        {
            using var json = await Get($"/v1/{name}/_indexes");
            indexes.AddRange(json.RootElement.GetProperty("indexes").EnumerateArray().Select(i => new ExportedIndex(name, i.GetProperty("name").GetString()!, i.GetProperty("path").GetString()!)));
        }

        return indexes;
    }

    /// <summary>Returns the number of documents in each collection.</summary>
    public async Task<SortedDictionary<string, long>> CountDocuments()
    {
        using var json = await Get("/v1", at);
        var counts = json.RootElement.GetProperty("collections").EnumerateArray().ToDictionary(c => c.GetProperty("name").GetString()!, c => c.GetProperty("count") is { ValueKind: JsonValueKind.Number } count ? count.GetInt64() : 0);
        return new(counts.Where(count => collection is null || count.Key == collection).ToDictionary(), StringComparer.Ordinal);
    }

    private async Task<JsonDocument> Get(string path, string? moment = null)
    {
        var answer = await store.Send(new Request(HttpMethod.Get, path) { Consistency = moment is null ? ReadConsistency.Linearizable : ReadConsistency.AsOf(moment) }, CancellationToken.None);
        return JsonDocument.Parse(answer.Body);
    }

    /// <summary>Reads changes until there are no more for now.</summary>
    /// <returns>The position after the last change.</returns>
    private async Task<string> ReadChanges(string position)
    {
        try
        {
            while (true)
            {
                var answer = await store.GetChanges(collection, position, wait: default, CancellationToken.None);
                var page = answer.Read(WireFormat.Default.ChangePage);
                _isUnsure |= page.Emptied is null;
                foreach (var name in page.Emptied ?? [])
                {
                    state.Empty(name);
                    _wasEmptied = true;
                }

                foreach (var change in page.Events.SelectMany(committed => committed.Changes))
                {
                    state.AddChange(new(change.Collection, change.Id, change.Document is { } document ? OneLine(document.Of(answer.Body).ToArray()) : null, change.UpdatedAt, change.ExpiresAt));
                }

                position = page.Next;
                if (page.Events.Count == 0)
                {
                    return position;
                }
            }
        }
        catch (ReplicaStoreException error) when (error.StatusCode == HttpStatusCode.Gone)
        {
            throw new UserErrorException("The cluster no longer has all changes that this export needs. Export everything again when less is written, or raise Storage:LogWindowBytes.");
        }
    }

    private static byte[] OneLine(byte[] document) => document.AsSpan().ContainsAny((byte)'\n', (byte)'\r') ? JsonText.Compact(document) : document;
}
