using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Storage.Log;

namespace RestReplicas.Api.Changes;

/// <summary>The parsed request for the change feed.</summary>
/// <param name="Collection">The collection whose changes are returned; null for all collections.</param>
/// <param name="Since">Only changes after this position are returned; null for changes from now on.</param>
/// <param name="Limit">The maximum number of events; null for a stream without end.</param>
/// <param name="WithDocuments">Whether changes include the new content of the documents.</param>
/// <param name="Wait">How long a JSON response may wait for the first event.</param>
/// <param name="Streams">Whether the response is a stream of server-sent events instead of JSON.</param>
/// <param name="Key">The client's key, which may be for some collections only; null if the settings have no keys.</param>
public sealed record ChangeFeedRequest(
    string? Collection, Position? Since, int? Limit, bool WithDocuments, TimeSpan Wait, bool Streams, ApiKey? Key)
{
    public const string LastEventId = "Last-Event-ID";

    /// <summary>Polyfills of a browser's EventSource, such as event-source-polyfill, send this parameter instead of the header.</summary>
    public const string LastEventIdParameter = "lastEventId";

    public IdFilter Ids { get; private init; }

    /// <summary>Null if the request has no filter on content.</summary>
    public ContentFilter? Filter { get; private init; }

    /// <summary>Whether replacements and deletions include the previous content of the documents.</summary>
    public bool WithPrevious { get; private init; }

    /// <summary>Whether the changes need a <see cref="ChangeExaminer"/>.</summary>
    public bool IsExamined => WithPrevious || Filter is not null;

    /// <summary>Returns null and a problem if the request is not valid.</summary>
    public static ChangeFeedRequest? Read(HttpRequest request, string? collection, ChangeOptions options, out Problem? problem)
    {
        problem = ReadAccept(request, out var streams);
        if (problem is not null)
        {
            return null;
        }

        var query = new QueryStringReader(request);
        var since = ReadSince(request, query);
        var limit = (int?)query.Number("limit", 1, options.MaxPageSize, "events");
        var included = ReadInclude(query);
        var withDocuments = included.Contains("document");
        var wait = streams ? null : query.Milliseconds("wait", TimeSpan.Zero, options.LongestWait);
        var ids = IdFilter.Read(query);
        var filter = ContentFilter.Read(query);
        problem = query.Finish();
        if (problem is not null)
        {
            return null;
        }

        int? defaultLimit = streams ? null : options.PageSize;
        return new(collection, since, limit ?? defaultLimit, withDocuments, wait ?? default, streams, ApiKey.Of(request.HttpContext))
        {
            Ids = ids,
            Filter = filter,
            WithPrevious = included.Contains("previous"),
        };
    }

    public bool Includes(string collection) => (Collection is null || Collection == collection) && Key?.Includes(collection) != false;

    /// <summary>Returns those changes of a log entry that the request includes; null if there are none.</summary>
    public ChangeSet? Select(ChangeSet committed)
    {
        var included = Count(committed.Changes);
        if (included == 0)
        {
            return null;
        }

        return included == committed.Changes.Count ? committed : committed with { Changes = [.. committed.Changes.Where(Includes)] };
    }

    /// <summary>Counts the changes that the request includes. It allocates nothing, because each stream tests each event.</summary>
    private int Count(IReadOnlyList<CommittedChange> changes)
    {
        var count = 0;
        for (var i = 0; i < changes.Count; i++)
        {
            count += Includes(changes[i]) ? 1 : 0;
        }

        return count;
    }

    /// <summary>
    /// A client that asks for documents relies on getting one with each write. A later change of a forgotten version always follows.
    /// </summary>
    private bool Includes(CommittedChange change) =>
        Ids.Includes(change.Id)
        && Includes(change.Collection)
        && !(WithDocuments && change is { IsErased: true, Result: not ChangeResult.Deleted });

    private static string[] ReadInclude(QueryStringReader query)
    {
        var included = query.Text("include")?.Split(',') ?? [];
        if (!Array.TrueForAll(included, part => part is "document" or "previous"))
        {
            query.Refuse("include", "'include' is document, previous, or both: include=document,previous.");
        }

        return included;
    }

    /// <summary>Last-Event-ID takes precedence: it has the progress of a browser that reconnects with its original URL.</summary>
    private static Position? ReadSince(HttpRequest request, QueryStringReader query)
    {
        var since = query.Text("since") switch
        {
            null or "now" => null,
            "0" => Position.Zero,
            var text => Read("since", text, "'since' must be a position from the feed (7.48213), 'now', or 0: from the beginning."),
        };
        const string Last = "The value must be the id of the last event that was received, such as 7.48213.";
        since = query.Text(LastEventIdParameter) is { } last ? Read(LastEventIdParameter, last, Last) : since;
        if (!request.Headers.TryGetValue(LastEventId, out var ids))
        {
            return since;
        }

        return Read(LastEventId, ids is [{ } id] ? id : "", Last);

        Position? Read(string name, string text, string detail)
        {
            if (Position.TryParse(text, out var position))
            {
                return position;
            }

            query.Refuse(name, detail);
            return null;
        }
    }

    /// <summary>Chooses the client's preferred media type; JSON without an Accept header (RFC 9110 §12.5.1).</summary>
    private static Problem? ReadAccept(HttpRequest request, out bool streams)
    {
        var preferences = MediaTypeHeaderValue.TryParseList(request.Headers.Accept, out var types) ? types : [];
        var liked = preferences.Where(type => type.Quality is not 0)
            .OrderByDescending(type => type.Quality ?? 1)
            .Select(type => type.MediaType.Value?.ToLowerInvariant())
            .FirstOrDefault(type => type is "application/json" or "application/*" or "*/*" or ServerSentEventWriter.MediaType or "text/*");
        streams = liked is ServerSentEventWriter.MediaType or "text/*";
        if (liked is not null || request.Headers.Accept.All(string.IsNullOrWhiteSpace))
        {
            return null;
        }

        return Problems.NotAcceptable(
            $"Changes are available as {ServerSentEventWriter.MediaType} or {RequestBodyReader.MediaType}: send Accept with one of them.");
    }
}
