using System.ComponentModel.DataAnnotations;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Storage.Log;

namespace RestReplicas.Api.Changes;

/// <summary>A page of the change feed as JSON.</summary>
/// <param name="Next">The position to continue from: all matching changes up to it are in this page.</param>
/// <param name="More">Whether later changes already exist.</param>
/// <param name="Emptied">As in <see cref="ChangesBody"/>.</param>
public sealed record ChangePageHttpResult(
    IReadOnlyList<ChangeSet> Events, Position Next, bool More, bool WithDocuments, IReadOnlyList<string> Emptied)
    : IResult
{
    /// <inheritdoc cref="ChangesBody.EmptiedBy"/>
    public IReadOnlyDictionary<string, string>? EmptiedBy { get; init; }

    /// <param name="since">The position that <paramref name="page"/> was read from.</param>
    internal static ChangePageHttpResult Of(FeedPage page, Position since, ChangeFeedRequest request)
    {
        var events = new List<ChangeSet>();
        var emptied = new List<ChangeSet>();
        foreach (var change in page.Events)
        {
            if (request.Select(change.Changes) is { } mine)
            {
                if (events.Count == request.Limit || (events.Count > 0 && mine.Emptied is not null))
                {
                    return Page(events.Count == 0 ? since : events[^1].At, more: true);
                }

                (mine.Emptied is null ? events : emptied).Add(mine);
            }
        }

        return Page(page.Through, page.Through != page.Applied);

        ChangePageHttpResult Page(Position next, bool more) =>
            new(events, next, more, request.WithDocuments, [.. emptied.Select(change => change.Emptied!)])
            {
                EmptiedBy = AuthorsOf(emptied),
            };
    }

    /// <summary>Returns the author of each collection's last emptying; null if none is known.</summary>
    private static Dictionary<string, string>? AuthorsOf(List<ChangeSet> emptyings)
    {
        var last = emptyings.GroupBy(emptying => emptying.Emptied).Select(ofCollection => ofCollection.Last());
        var authors = last.Where(emptying => emptying.Author is not null).ToDictionary(each => each.Emptied!, each => each.Author!);
        return authors.Count == 0 ? null : authors;
    }

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = ContentTypes.Json;
        response.Headers.CacheControl = "no-store";

        // Not cancelled: a client that has waited until the node stops, or until its key is revoked, also gets a page.
        var events = Events.Select(committed => ChangeEvent.Of(committed, WithDocuments));
        var body = new ChangesBody(events, Next.ToString(), More, Emptied) { EmptiedBy = EmptiedBy };
        return JsonSerializer.SerializeAsync(response.BodyWriter, body, JsonSerializerOptions.Web, CancellationToken.None);
    }
}

/// <summary>A page of the change feed.</summary>
/// <param name="Events">The events in commit order, one for each position.</param>
/// <param name="Next">The <c>since</c> of the next request.</param>
/// <param name="More">Whether more changes are available: then send the next request immediately.</param>
/// <param name="Emptied">
/// Collections that were emptied before these events. Their documents no longer exist, but the events that name each one as deleted follow
/// later. With <c>since=now</c>, the collections for which such events are still to come.
/// </param>
public sealed record ChangesBody(IEnumerable<ChangeEvent> Events, string Next, bool More, IReadOnlyList<string> Emptied)
{
    /// <summary>Who emptied these collections, by collection; missing if that is unknown for all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? EmptiedBy { get; init; }
}

/// <param name="Position">The write's position, which is also the id of a server-sent event.</param>
/// <param name="Changes">The changes of the write; several if it was a batch.</param>
public sealed record ChangeEvent(string Position, IEnumerable<DocumentChange> Changes)
{
    internal static ChangeEvent Of(ChangeSet committed, bool withDocuments)
    {
        var position = committed.At.ToString();
        var time = Rfc3339.Of(committed.UpdatedAt);
        return new(position, committed.Changes.Select(change => new DocumentChange(
            change.Collection,
            change.Id,
            KindOf(change.Result),
            position,
            time,
            change.ExpiresAt is { } expiry ? Rfc3339.Of(expiry) : null,
            withDocuments && change.Result != ChangeResult.Deleted ? new RawJson(change.Body) : null,
            UpdatedBy: change is { Result: not ChangeResult.Deleted, IsErased: false } ? committed.Author : null,
            DeletedBy: change is { Result: ChangeResult.Deleted, IsErased: false } ? committed.Author : null)
        {
            Previous = change.Previous is { } previous ? new RawJson(previous) : null,
            PreviousUnknown = change.IsPreviousUnknown ? true : null,
            Matched = change.Matched,
        }));
    }

    private static string KindOf(ChangeResult result) => result switch
    {
        ChangeResult.Created => "created",
        ChangeResult.Replaced => "replaced",
        _ => "deleted",
    };
}

/// <param name="Collection">The document's collection.</param>
/// <param name="Id">The document's id.</param>
/// <param name="Kind"><c>created</c>, <c>replaced</c> or <c>deleted</c>.</param>
/// <param name="Version">The document's new version; for a deleted one, the position of its deletion.</param>
/// <param name="UpdatedAt">When the change was written, by the cluster's clock.</param>
/// <param name="ExpiresAt">When the document expires; left out if never.</param>
/// <param name="Document">The document as it was stored; only with <c>include=document</c>, and not if it was deleted.</param>
/// <param name="UpdatedBy">Who wrote the version: the name of the API key, then <c>/</c> and the user, if the program named one.</param>
/// <param name="DeletedBy">Who deleted the document, in the same form.</param>
public sealed record DocumentChange(
    string Collection,
    string Id,
    string Kind,
    string Version,
    [property: DataType(DataType.DateTime)] string UpdatedAt,
    [property: DataType(DataType.DateTime), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? ExpiresAt,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] object? Document,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? UpdatedBy,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? DeletedBy)
{
    /// <summary>The document before a replacement or a deletion; only with <c>include=previous</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public object? Previous { get; init; }

    /// <summary>True in place of <c>previous</c> if this node's history lacks that content, or if it is erased or has expired.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? PreviousUnknown { get; init; }

    /// <summary>Whether the document matched before and after the change; only with a filter on content.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FilterMatch? Matched { get; init; }
}
