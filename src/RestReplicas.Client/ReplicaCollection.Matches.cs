using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Reads the matches of a typed query. A node ends a page early when its time is over, so each call asks for the rest.
public sealed partial class ReplicaCollection<T>
{
    internal bool SkipsUnreadable => _store.OnUnreadable is not null;

    internal async IAsyncEnumerable<Document<T>> List(QueryParts query, Window window, [EnumeratorCancellation] CancellationToken cancelled)
    {
        if (window.Length == 0 || await IsKnownToBeEmpty(query, cancelled).ConfigureAwait(false))
        {
            yield break;
        }

        // With OnUnreadable, skip in the client. A node's offset counts unreadable documents too, so pages would overlap.
        var unskipped = SkipsUnreadable ? window.Offset : 0;
        var reader = ReaderOf(query, window.Offset - unskipped);
        var wanted = window.Length + unskipped;
        var pages = wanted is null ? reader.ReadAll(cancelled) : ReadWanted();
        await foreach (var (page, answer) in pages.ConfigureAwait(false))
        {
            foreach (var document in DocumentsOf(page, answer, id: null))
            {
                cancelled.ThrowIfCancellationRequested();
                wanted--;
                if (unskipped > 0)
                {
                    unskipped--;
                    continue;
                }

                yield return document;
            }
        }

        async IAsyncEnumerable<(ListPage, Response)> ReadWanted()
        {
            while (reader.HasMore && wanted > 0)
            {
                yield return await reader.Read(wanted, cancelled).ConfigureAwait(false);
            }
        }
    }

    internal async Task<Page<T>> GetPage(QueryParts query, int size, string? cursor, CancellationToken cancelled)
    {
        if (await IsKnownToBeEmpty(query, cancelled).ConfigureAwait(false))
        {
            return new([], ContinuationToken: null);
        }

        var documents = new List<Document<T>>();
        var reader = ReaderOf(query, offset: 0, cursor);
        while (reader.HasMore && documents.Count < size)
        {
            var (page, answer) = await reader.Read(size - documents.Count, cancelled).ConfigureAwait(false);
            documents.AddRange(DocumentsOf(page, answer, id: null));
        }

        return new(documents, reader.Cursor);
    }

    internal async Task<NumberedPage<T>> GetNumberedPage(QueryParts query, int number, int size, CancellationToken cancelled)
    {
        if (await IsKnownToBeEmpty(query, cancelled).ConfigureAwait(false))
        {
            return new([], TotalCount: 0, number, size);
        }

        var documents = new List<Document<T>>();
        var offset = (number - 1L) * size;
        var reader = ReaderOf(query, offset);
        var wanted = size;
        long? total = null;
        do
        {
            var (page, answer) = await reader.Read(wanted, cancelled, wantsCount: total is null).ConfigureAwait(false);
            total ??= MatchCount.Of(answer).Exact(Name);
            documents.AddRange(DocumentsOf(page, answer, id: null));
            wanted -= page.Items.Count; // also unreadable ones, so that pages do not overlap
        }
        while (reader.HasMore && wanted > 0 && offset < total);

        return new(documents, total.Value, number, size);
    }

    /// <summary>Checks the query while its first page is read, so that the check takes no time of its own.</summary>
    private PageReader ReaderOf(QueryParts query, long offset, string? cursor = null)
    {
        var isChecked = cursor is not null;
        return new(RequestFor(query), query.Omitted, offset, Send, _store.Logger) { Cursor = cursor };

        async Task<Response> Send(Request request, CancellationToken cancelled)
        {
            var page = SendForPart(request, cancelled);
            await Task.WhenAll(isChecked ? Task.CompletedTask : MayMatch(query, cancelled), page).ConfigureAwait(false);
            isChecked = true;
            return await page.ConfigureAwait(false);
        }
    }

    /// <summary>A filter that selects nothing may still have doubts.</summary>
    private async ValueTask<bool> IsKnownToBeEmpty(QueryParts query, CancellationToken cancelled) =>
        query.IsEmpty && !await MayMatch(query, cancelled).ConfigureAwait(false);

    /// <summary>Checks a query before it is read. Returns false if it is known to select nothing.</summary>
    private async Task<bool> MayMatch(QueryParts query, CancellationToken cancelled)
    {
        await CheckUndecided(query with { Consistency = query.Consistency.Or(_store.Consistency) }, cancelled).ConfigureAwait(false);
        return !query.IsEmpty;
    }
}
