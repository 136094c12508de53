using Microsoft.Extensions.Logging;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Queries;

/// <summary>Reads a query's matches from an offset or a cursor, with one request for each call.</summary>
/// <param name="query">The request with the filters and the sort.</param>
/// <param name="omitted">The paths to leave out.</param>
internal sealed class PageReader(Request query, IReadOnlyList<string> omitted, long offset, Func<Request, Task<Response>> send, ILogger log)
{
    /// <summary>The largest page that nodes return by default (<c>Documents:MaxPageSize</c>).</summary>
    public const int MaxPageSize = 1000;

    private const int MaxOffset = 10_000;

    /// <summary>The matches beyond a node's largest offset that are still to be skipped, by reading their ids.</summary>
    private long _unskipped = Math.Max(0, offset - MaxOffset);

    /// <summary>Null at the beginning and at the end.</summary>
    public string? Cursor { get; set; }

    public bool HasMore { get; private set; } = true;

    /// <summary>Returns the next matches. There may be fewer than wanted, or none, although more follow.</summary>
    /// <param name="wanted">Null for the node's usual page.</param>
    public async Task<(ListPage Page, Response Answer)> Read(long? wanted, bool wantsCount = false)
    {
        var request = query with { Query = FilterText.Query(Parameters(wanted).Append(query.Query)), WantsCount = wantsCount };
        var answer = await send(request.After(Cursor) ?? request).ConfigureAwait(false);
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

    private IEnumerable<string> Parameters(long? wanted)
    {
        if ((_unskipped > 0 ? _unskipped : wanted) is { } limit)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"limit={Math.Min(limit, MaxPageSize)}");
        }

        if (Cursor is null && offset > 0)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $".offset={Math.Min(offset, MaxOffset)}");
        }

        if (_unskipped > 0)
        {
            yield return "fields=.id";
        }
        else if (omitted is not [])
        {
            yield return $".omit={string.Join(',', omitted.Select(FilterText.Encode))}";
        }
    }
}
