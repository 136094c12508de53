using RestReplicas.Client;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Definitions;

namespace RestReplicas.Operations.Export;

/// <summary>Reads the documents of a cluster page by page, and all changes that are made meanwhile.</summary>
/// <param name="collection">Null for all collections.</param>
/// <param name="since">The position of an earlier state: only what changed after it is read. Null for all documents.</param>
/// <param name="at">The time or position that is read; null for the present.</param>
/// <param name="filter">Selects the documents; null for all.</param>
internal sealed class StateReader(
    ReplicaStore store, string? collection, ConsistentState state, string? since = null, string? at = null, ExportFilter? filter = null)
{
    private const int PageSize = 1000;

    /// <summary>The pause before changes are read again. In this time, a leader removes some documents of an emptied collection.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private long _read;
    private bool _wasEmptied; // whether the latest changes emptied a collection

    /// <summary>The number of documents in the pages read so far.</summary>
    public long Read => Interlocked.Read(ref _read);

    /// <summary>The number of documents at the beginning.</summary>
    public long Expected { get; private set; }

    /// <summary>The position of the earlier state that is read, or its time if the cluster names none; null for the present.</summary>
    public string? EarlierState { get; private set; }

    /// <returns>The position of the state.</returns>
    public async Task<string> ReadAll()
    {
        var position = since ?? at ?? await store.GetPositionAsync();

        // After this linearizable read, all reads of the store include the earlier writes, even on a follower.
        var counts = await CountDocuments();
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
            await foreach (var page in ReadPages(name))
            {
                var fullPages = Read / PageSize;
                page.Documents.ForEach(state.AddRead);
                Interlocked.Add(ref _read, page.Documents.Count);
                var hasReadMuch = page.Next is not null || Read / PageSize > fullPages;
                if (hasReadMuch && at is null)
                {
                    position = await ReadChanges(position); // now, because the cluster may trim the changes before the last page is read
                }
            }
        }

        if (at is not null)
        {
            return at; // there are no later changes to read, because a past state does not change
        }

        return await CatchUp(position);
    }

    /// <summary>Returns the present indexes and schemas, and warns of unique indexes that the documents may break.</summary>
    public async Task<IReadOnlyList<ExportedDefinition>> ReadDefinitions(IEnumerable<string> collections)
    {
        var definitions = new List<ExportedDefinition>();
        foreach (var name in collections)
        {
            var requests = new DefinitionRequests(store, name, CancellationToken.None);
            foreach (var status in await requests.ReadIndexes())
            {
                definitions.Add(new(name, status.Index));
                if (status.HasFailed || status.IsChecking)
                {
                    // move-collection.sh looks for the beginning of this message.
                    var condition = status.HasFailed ? "has failed" : "is still checking";
                    ProgressBar.Say($"The {status.Index.Title} of {name} {condition}, so the documents may break it.");
                }
            }

            if (await requests.ReadSchema() is { } schema)
            {
                definitions.Add(new(name, schema));
            }
        }

        return definitions;
    }

    /// <summary>Returns the number of documents in each collection.</summary>
    public async Task<SortedDictionary<string, long>> CountDocuments()
    {
        // A part has all collections, and lacks only some of their counts.
        var consistency = at is null ? ReadConsistency.Linearizable : ReadConsistency.AsOf(at);
        var request = new Request(HttpMethod.Get, "/v1") { Consistency = consistency, AcceptsPart = true };
        var answer = await store.Send(request, CancellationToken.None);
        EarlierState = answer.At;
        using var json = JsonDocument.Parse(answer.Body);
        var counts = json.RootElement.GetProperty("collections").EnumerateArray().ToDictionary(NameOf, CountOf);
        return new(counts.Where(count => collection is null || count.Key == collection).ToDictionary(), StringComparer.Ordinal);

        static string NameOf(JsonElement item) => item.GetProperty("name").GetString()!;

        static long CountOf(JsonElement item) =>
            item.GetProperty("count") is { ValueKind: JsonValueKind.Number } count ? count.GetInt64() : 0;
    }

    /// <summary>
    /// Requests each page before it returns the previous one, so that the node reads while the caller stores. A page may therefore be older
    /// than the changes that were read before it, which <see cref="ConsistentState"/> allows.
    /// </summary>
    private async IAsyncEnumerable<Page> ReadPages(string name)
    {
        var page = await ReadPage(name, cursor: null);
        while (page.Next is { } cursor)
        {
            var next = ReadPage(name, cursor);
            yield return page;
            page = await next;
        }

        yield return page;
    }

    private async Task<Page> ReadPage(string name, string? cursor)
    {
        var answer = filter is null ? await List(name, cursor) : await Find(name, filter.QueryOf(PageSize, cursor, at));
        var page = answer.Read(WireFormat.Default.ListPage);
        var isPart = page.Next is not null && page.Items.Count < PageSize; // its hint would make the export look incomplete
        if (filter is not null && !isPart && page.Hint is { } hint)
        {
            ProgressBar.Say($"{name}: {hint}");
        }

        return new([.. page.Items.Select(DocumentOf)], page.Next);

        ExportedDocument DocumentOf(ListItem item) =>
            new(name, item.Id, OneLine(item.Document.Of(answer.Body)), item.UpdatedAt, item.ExpiresAt);
    }

    private async Task<Response> List(string name, string? cursor)
    {
        var consistency = at is null ? ReadConsistency.Session : ReadConsistency.AsOf(at);
        var first = new Request(HttpMethod.Get, $"/v1/{name}") { Query = $"limit={PageSize}", Consistency = consistency };
        return await store.Send((first.After(cursor) ?? first) with { IsQuery = true, AcceptsPart = true }, CancellationToken.None);
    }

    private Task<Response> Find(string name, byte[] query)
    {
        var request = new Request(HttpMethod.Post, $"/v1/{name}/_find") { Body = query, Consistency = ReadConsistency.Session };
        return store.Send(request with { IsQuery = true, AcceptsPart = true }, CancellationToken.None);
    }

    /// <summary>Reads the changes after the last page, until the state is consistent.</summary>
    /// <returns>The position of the state.</returns>
    private async Task<string> CatchUp(string position)
    {
        for (var round = 1; ; round++)
        {
            var seen = Position.Parse(await store.GetPositionAsync());
            var answer = await store.GetChanges(collection, "now", wait: default, CancellationToken.None);
            var now = answer.Read(WireFormat.Default.ChangePage);
            var end = Position.Parse(now.Next);
            _wasEmptied = false;
            while (Position.IsBefore(Position.Parse(position), end))
            {
                position = await ReadChanges(position);
            }

            // After a collection is emptied, the feed reports its documents as deleted later, one by one. An export of changes must wait
            // for these deletes, because it does not know which documents the collection had.
            var awaitsDeletes = since is not null && now.Emptied is { Count: > 0 };
            if (!_wasEmptied && !Position.IsBefore(end, seen) && !awaitsDeletes)
            {
                state.DeleteExpired();
                return position;
            }

            if (round == 40)
            {
                ProgressBar.Say($"Waiting until the cluster has reported all deleted documents of {string.Join(", ", now.Emptied)}.");
            }

            await Task.Delay(Pause);
        }
    }

    /// <summary>Reads at least the changes that exist now. It does not wait for a page without changes, which may never come.</summary>
    /// <returns>The position after the last change.</returns>
    private async Task<string> ReadChanges(string position)
    {
        try
        {
            string? end = null;
            while (true)
            {
                var answer = await store.GetChanges(collection, position, wait: default, CancellationToken.None);
                var page = answer.Read(WireFormat.Default.ChangePage);
                end ??= answer.Position ?? page.Next;
                foreach (var name in page.Emptied)
                {
                    state.Empty(name);
                    _wasEmptied = true;
                }

                foreach (var change in page.Events.SelectMany(committed => committed.Changes))
                {
                    var body = change.Document is { } document ? OneLine(document.Of(answer.Body)) : null;
                    var isSelected = body is not null && (filter is null || filter.Matches(change, body));
                    state.AddChange(new(change.Collection, change.Id, isSelected ? body : null, change.UpdatedAt, change.ExpiresAt));
                }

                position = page.Next;
                if (page.Events.Count == 0 || !Position.IsBefore(Position.Parse(position), Position.Parse(end)))
                {
                    return position;
                }
            }
        }
        catch (ReplicaStoreException error) when (error.StatusCode == HttpStatusCode.Gone)
        {
            throw new UserErrorException(
                "The cluster no longer has all changes that this export needs. "
                + "Export everything again when less is written, or raise Storage:LogWindowBytes.");
        }
    }

    private static byte[] OneLine(ReadOnlySpan<byte> document) =>
        document.ContainsAny((byte)'\n', (byte)'\r') ? ReadableJson.Compact(document) : document.ToArray();

    /// <param name="Next">The cursor of the next page; null after the last.</param>
    private sealed record Page(List<ExportedDocument> Documents, string? Next);
}
