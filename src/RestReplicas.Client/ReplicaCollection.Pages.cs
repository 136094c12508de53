using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Reads lists and aggregations whose query is a string.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>
    /// Returns the documents that match the query, page by page. Each document that does not change meanwhile is returned exactly once,
    /// also when nodes fail.
    /// </summary>
    /// <param name="query">
    /// Filters and a sort: <c>$"pages[gte]=100&amp;sort=-pages"</c>, or <c>$"title={title}"</c>, which escapes the value.
    /// </param>
    /// <param name="consistency">How fresh the data must be. By default, as in <see cref="ReplicaStoreOptions.Consistency"/>.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Document<T>> ListAsync(
        ListQuery query = default, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
        List(new(HttpMethod.Get, _path) { Query = Parse(query), Consistency = consistency }, id: null, cancellationToken);

    /// <summary>Counts the matching documents and adds up their numbers, by group. Reads all pages of the result.</summary>
    /// <param name="query">
    /// The paths to group by and to add up, and filters: <c>$"group=soldAt[month],shop&amp;sum=price&amp;status=paid"</c>.
    /// </param>
    /// <param name="consistency">How fresh the data must be. By default, as in <see cref="ReplicaStoreOptions.Consistency"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>
    /// The groups, in the order of their values. Without <c>group</c>, one group of all documents; none if no document matches.
    /// </returns>
    public async Task<IReadOnlyList<DocumentGroup>> SummarizeAsync(
        ListQuery query, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
        await ReadGroups(Parse(query), consistency, cancellationToken).ConfigureAwait(false);

    private async Task<List<DocumentGroup>> ReadGroups(RequestQuery query, ReadConsistency consistency, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Get, $"{_path}/_summary") { Query = query, Consistency = consistency };
        var groups = new List<DocumentGroup>();
        for (var next = request; next is not null;)
        {
            var answer = await SendForPart(next, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.SummaryPage);
            LogHint(request, page.Hint);
            groups = DocumentGroup.Merge(groups, page.Items);

            // Give the next page a long timeout. Each page may repeat all groups, so a few long pages are much quicker.
            next = (request with { BeginsLong = true }).After(page.Next);
        }

        return groups;
    }

    private RequestQuery Parse(ListQuery query) => WithType(query.Write(Format.Values).ToQuery());

    private RequestQuery WithType(RequestQuery query) => query.Where(Format.TypeFilter);

    /// <summary>Sends a request whose response may be a part. The caller follows its <c>next</c>.</summary>
    private Task<Response> SendForPart(Request request, CancellationToken cancelled) =>
        SendQuery(request with { AcceptsPart = true }, cancelled);

    /// <summary>Sends a request for many documents, with its query in the body if a URL cannot have it.</summary>
    private async Task<Response> SendQuery(Request request, CancellationToken cancelled)
    {
        request = request with { IsQuery = !request.IsPlain };
        var needsBody = QueryBody.IsNeeded(request) || !UrlLimits.Allow(request);
        return await _store.Send(needsBody ? QueryBody.Convert(request) : request, cancelled).ConfigureAwait(false);
    }

    /// <summary>Returns the documents of all pages.</summary>
    /// <param name="request">Null if it is known that no document matches.</param>
    /// <param name="id">The id of all items if they are versions of one document; otherwise null.</param>
    private async IAsyncEnumerable<Document<T>> List(Request? request, string? id, [EnumeratorCancellation] CancellationToken cancelled)
    {
        if (request is null)
        {
            yield break;
        }

        var reader = new PageReader(request, omitted: [], offset: 0, SendForPart, _store.Logger);
        await foreach (var (page, answer) in reader.ReadAll(cancelled).ConfigureAwait(false))
        {
            foreach (var document in DocumentsOf(page, answer, id))
            {
                cancelled.ThrowIfCancellationRequested();
                yield return document;
            }
        }
    }

    /// <summary>Converts lazily, so that the documents before an unreadable document are still returned.</summary>
    private IEnumerable<Document<T>> DocumentsOf(ListPage page, Response answer, string? id)
    {
        foreach (var item in page.Items)
        {
            Document<T> document;
            try
            {
                document = Read(id is null ? item : item with { Id = id }, answer);
            }
            catch (UnreadableDocumentException unreadable) when (_store.OnUnreadable is not null)
            {
                _store.OnUnreadable(unreadable);
                continue;
            }

            yield return document;
        }
    }

    private void LogHint(Request request, string? hint) => _store.Logger.HintOf(request, hint);
}
