using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Changes;

/// <summary>OpenAPI documentation of the routes of the change feed.</summary>
public static class ChangeDocs
{
    private const string Change =
        """{"position":"7.48213","changes":["""
        + """{"collection":"books","id":"edda","kind":"replaced","version":"7.48213","updatedAt":"2026-11-21T20:00:00.000Z"}]}""";

    private const string Description =
        "Returns the committed and applied changes in order, one event for each position. A write that changed nothing has no event. "
        + "Any node serves the feed, and a client can continue on another node from its last position: no change is missed, "
        + "repeated or reordered, even after a failover. The response is JSON, which can wait for the first event, or with Accept: "
        + "text/event-stream a stream of server-sent events. An event's id is its position, "
        + "so a browser's EventSource reconnects automatically. `bookmark` advances the position when no change matched. "
        + "`emptied` means that all documents of a collection were deleted. `dropped` says why the stream ends. "
        + "`reset` means that the position is too old, or from before the cluster was restored: read the documents again.";

    private const string PositionPattern = @"^(0\.0|[1-9][0-9]*\.[1-9][0-9]*)$";

    /// <summary>A header of every response that sends server-sent events.</summary>
    internal static readonly HeaderDocs Unbuffered = new(
        "X-Accel-Buffering", "With server-sent events: tells proxies not to buffer them.", "no", 200);

    private static readonly ParameterDocs[] Parameters =
    [
        new(
            "since",
            "query",
            "Returns the changes after this position. now (the default): from the current position; 0: from the beginning.",
            "7.48213")
        {
            Pattern = @"^(now|0|0\.0|[1-9][0-9]*\.[1-9][0-9]*)$",
            Prefilled = "\"0\"",
        },
        new(
            ChangeFeedRequest.LastEventId,
            "header",
            "The id of the last event that was received. It takes precedence over since.",
            "7.48213")
        {
            Pattern = PositionPattern,
        },
        new(
            ChangeFeedRequest.LastEventIdParameter,
            "query",
            "Replaces the header Last-Event-ID for clients that cannot send it, such as event-source-polyfill.",
            "7.48213")
        {
            Pattern = PositionPattern,
        },
        new("limit", "query", "The maximum number of events. A stream ends when it has sent that many.", "100")
        {
            Range = limits => (1, limits.Changes.MaxPageSize),
        },
        new(
            "include",
            "query",
            "document: each change includes the new content of its document. previous: each replacement and deletion includes the "
            + "content before it, or previousUnknown.",
            "document",
            "document",
            "previous",
            "document,previous"),
        new(
            "wait",
            "query",
            "How long a JSON response may wait for the first event, in milliseconds; 0 by default. Not for streams, which always wait.",
            "30000")
        {
            Range = limits => (0, (long)limits.Changes.LongestWait.TotalMilliseconds),
        },
        new(
            "Accept",
            "header",
            $"{RequestBodyReader.MediaType} (the default) or {ServerSentEventWriter.MediaType}. The higher quality value wins.",
            ServerSentEventWriter.MediaType),
        new(IdFilter.IdParameter, "query", "Returns only the changes of the document with this id.", "edda"),
        new(IdFilter.PrefixParameter, "query", "Returns only the changes of documents whose ids begin with this string.", "acme:"),
        new(
            ContentFilter.WhereParameter,
            "query",
            "A filter in JSON, as 'where' of _find. Returns only the changes of documents that matched before the change or after it, "
            + "and those for which the node cannot tell. Each change says which in 'matched'.",
            """{"status":"paid"}"""),
        new(
            "filters",
            "query",
            "All other parameters are filters, as in a list: path=value or path[operator]=value. They select changes as .where does. "
            + "A field with the name of a parameter needs an operator: since[eq]=2020.",
            """{"status":"paid"}""")
        {
            IsOpen = true,
            Prefilled = "{}",
        },
    ];

    public static readonly RouteDocs All = new("followChanges", "Follow the changes of all collections", Description)
    {
        Parameters = Parameters,
        Responses =
        [
            new(
                200,
                "The changes. To continue, send 'next' as since.",
                $$"""{"events":[{{Change}}],"next":"7.48213","more":false,"emptied":[]}""",
                typeof(ChangesBody))
            {
                Text = (
                    ServerSentEventWriter.MediaType,
                    $"retry: 1000\n\nid: 7.48213\ndata: {Change}\n\nid: 7.48300\nevent: bookmark\ndata: {{\"position\":\"7.48300\"}}\n\n"),
            },
        ],
        Headers =
        [
            new("Vary", "The response depends on Accept.", "Accept"),
            Unbuffered,
        ],
        Problems =
        [
            Problems.InvalidRequest("since", "'since' must be a position from the feed (7.48213), 'now', or 0: from the beginning."),
            Problems.NotAcceptable("Changes are available as text/event-stream or application/json: send Accept with one of them."),
            Problems.NotInThisLog(new(new(7), 48213)),
            Problems.ChangesGone(new(new(7), 41000)),
            ResourceLimit.Example(Resource.Feeds),
            Problems.DamagedState(),
            Problems.NoLeader("The leader failed while it was responding."),
            Problems.TooStale(
                "This node has applied 7.48100 and is fresh within 2100 ms; 7.48213 is required. "
                + "Retry later, allow more staleness or time, or ask another node."),
        ],
    };

    public static readonly RouteDocs OfCollection = All with
    {
        Id = "followCollectionChanges",
        Summary = "Follow the changes of a collection",
        Parameters = [SharedDocs.Collection, .. Parameters],
    };
}
