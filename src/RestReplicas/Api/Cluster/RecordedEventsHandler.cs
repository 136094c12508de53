using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Cluster;

/// <summary>Handles GET <c>/cluster/history</c>: the latest events of this node, from its disk.</summary>
public static class RecordedEventsHandler
{
    public static IResult Get(HttpContext context, EventJournal journal, NodeOptions node)
    {
        var query = new QueryStringReader(context.Request);
        var name = query.OneOf("event", [.. EventJournal.Names]);
        var limit = (int?)query.Number("limit", 1, EventFile.MaxEvents, "events") ?? EventFile.MaxEvents;
        if (query.Finish() is { } problem)
        {
            return problem;
        }

        var events = journal.Latest(name, limit);
        context.Response.Headers.CacheControl = "no-store";
        var body = new { Node = node.Name, Items = events.Select(past => new RawJson(past.Json)) };
        return TypedResults.Json<object>(body);
    }
}

/// <param name="Node">The node that responds.</param>
/// <param name="Items">The events, the latest first.</param>
public sealed record EventHistoryBody(string Node, IReadOnlyList<EventHistoryItem> Items);

/// <param name="At">When the event happened, by the clock of the node.</param>
/// <param name="Node">The node that recorded the event.</param>
/// <param name="Event">The event's name, which determines the other fields.</param>
public sealed record EventHistoryItem(DateTimeOffset At, string Node, string Event)
{
    [JsonExtensionData]
    public IDictionary<string, JsonElement>? Members { get; init; }
}
