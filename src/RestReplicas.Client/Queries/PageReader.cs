using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>Reads a query's matches from an offset or a cursor.</summary>
/// <param name="query">The request with the filters and the sort.</param>
/// <param name="omitted">The paths to leave out.</param>
internal sealed class PageReader(
    Request query, IReadOnlyList<string> omitted, long offset, Func<Request, CancellationToken, Task<Response>> send, ILogger log)
{
    /// <summary>The largest page that nodes return by default (<c>Documents:MaxPageSize</c>).</summary>
    public const int MaxPageSize = 1000;

    private const int MaxOffset = 10_000;

    /// <summary>The matches beyond a node's largest offset that are still to be skipped, by reading their ids.</summary>
    private long _unskipped = Math.Max(0, offset - MaxOffset);

    private readonly long _nodeOffset = Math.Min(offset, MaxOffset);
    private long _maxLimit = MaxPageSize;

    /// <summary>The cursor of the next page; null before the first page and after the last.</summary>
    public string? Cursor { get; set; }

    public bool HasMore { get; private set; } = true;

    /// <summary>
    /// Returns all pages. Unless the query has a limit, the first page has the node's usual size, because many programs need no more.
    /// The others are as large as possible, and each is fetched while the one before it is used.
    /// </summary>
    public async IAsyncEnumerable<(ListPage Page, Response Answer)> ReadAll([EnumeratorCancellation] CancellationToken cancelled)
    {
        do
        {
            yield return await Read(wanted: null, cancelled).ConfigureAwait(false);
        }
        while (HasMore && query.Has("limit"));

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        var ahead = ReadAhead();
        try
        {
            while (ahead is not null)
            {
                var page = await ahead.ConfigureAwait(false);
                ahead = ReadAhead();
                yield return page;
            }
        }
        finally
        {
            await ending.CancelAsync().ConfigureAwait(false);
            await (ahead ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Task<(ListPage, Response)>? ReadAhead() => HasMore ? Read(MaxPageSize, ending.Token) : null;
    }

    /// <summary>Returns the next matches. There may be fewer than wanted, or none, although more follow.</summary>
    /// <param name="wanted">Null for the node's usual page.</param>
    public async Task<(ListPage Page, Response Answer)> Read(long? wanted, CancellationToken cancelled, bool wantsCount = false)
    {
        var answer = await Send(wanted, wantsCount, cancelled).ConfigureAwait(false);
        var page = answer.Read(WireFormat.Default.ListPage);
        log.HintOf(query, page.Hint);
        Cursor = page.Next;
        HasMore = page.Next is not null;
        if (_unskipped == 0)
        {
            return (page, answer);
        }

        _unskipped -= page.Items.Count;
        return (page with { Items = [] }, answer);
    }

    /// <summary>Asks again for less if the node has a smaller page size.</summary>
    private async Task<Response> Send(long? wanted, bool wantsCount, CancellationToken cancelled)
    {
        while (true)
        {
            long? limit = (_unskipped > 0 ? _unskipped : wanted) is { } needed ? Math.Min(needed, _maxLimit) : null;
            var request = query with { Query = query.Query.Prepend(Parameters(limit)), WantsCount = wantsCount };
            try
            {
                return await send(request.After(Cursor) ?? request, cancelled).ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (limit > 1 && refusal.Details is { Parameter: "limit" } or { Path: "/limit" })
            {
                _maxLimit = limit.Value / 2;
            }
        }
    }

    private IEnumerable<QueryParameter> Parameters(long? limit)
    {
        if (limit is not null)
        {
            yield return QueryParameter.Of("limit", limit.Value);
        }

        if (Cursor is null && _nodeOffset > 0)
        {
            yield return QueryParameter.Of(".offset", _nodeOffset);
        }

        if (_unskipped > 0)
        {
            yield return QueryParameter.Of("fields", ".id");
        }
        else if (omitted is not [])
        {
            yield return QueryParameter.OfPaths(".omit", omitted);
        }
    }
}
