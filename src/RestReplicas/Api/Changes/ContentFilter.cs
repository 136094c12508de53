using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Configuration.Loading;
using RestReplicas.Documents.Json;

namespace RestReplicas.Api.Changes;

/// <summary>The feed's filter on documents, parsed from both syntaxes. All its conditions must hold.</summary>
/// <param name="OnId">The conditions that test only the id, so that they can be decided without a document's content.</param>
/// <param name="OnContent">The other conditions.</param>
public sealed record ContentFilter(IReadOnlyList<Filter> OnId, IReadOnlyList<Filter> OnContent)
{
    /// <summary>The parameter with a filter in JSON. It is in the URL, because a browser's EventSource cannot send a body.</summary>
    public const string WhereParameter = ".where";

    /// <summary>The memory that a parsed filter may take. A stream keeps it for as long as it is open.</summary>
    private const int MaxBytes = 256 * 1024;

    private const int MaxJsonDepth = 128;

    private const string Example = """{"status":"paid"}""";

    /// <summary>
    /// Names that are filters only with an operator: the fields of a change, and the parameters of other feeds. As a filter, such a mistake
    /// would match nothing, and its client would wait for ever.
    /// </summary>
    private static readonly (string[] Names, string Advice)[] Mistakes =
    [
        (["where", "filter", "filters", "selector"], $"A filter in JSON is named '{WhereParameter}'."),
        (["after", "from", "next", "position", "offset", "start", "lastId"], "Send the position as 'since'."),
        (["document", "previous", "include_docs", "includeDocument", "includePrevious"], "Add content with include=document,previous."),
        (["id", "prefix"], $"Select ids with '{IdFilter.IdParameter}' or '{IdFilter.PrefixParameter}'."),
        (["collection"], "The feed of one collection is /v1/{collection}/_changes."),
        (["kind"], "Filters test the documents, and not the kind of their change."),
        (["feed", "stream", "heartbeat"], "For a stream, send Accept: text/event-stream."),
        (["_"], "A poll needs no parameter against caching."),
    ];

    /// <summary>The parameters that are also recognized with a typing error.</summary>
    private static readonly string[] Parameters = ["since", "limit", "include", "wait", ChangeFeedRequest.LastEventIdParameter];

    /// <summary>
    /// Call this last: all parameters that were not read yet are filters. Returns null if there are none. Errors are recorded in
    /// <paramref name="query"/>.
    /// </summary>
    public static ContentFilter? Read(QueryStringReader query)
    {
        var where = query.Text(WhereParameter) is { } json ? ReadWhere(query, Encoding.UTF8.GetBytes(json)) : null;
        var rest = query.Rest();
        if (where is null && rest.Count == 0)
        {
            return null;
        }

        foreach (var (name, value) in rest)
        {
            if (AdviceFor(name) is { } advice)
            {
                var asFilter = $"To filter by a field named '{name}', write {name}[eq]={value}.";
                query.Refuse(name, $"There is no parameter '{name}'. {advice} {asFilter}");
            }
        }

        var given = QueryRequest.ReadFilters(query, rest, FilterRules.OfQuery).ConvertAll(each => (each.Name, each.Filter));
        given.AddRange(where?.Conjuncts.Select(condition => (WhereParameter, condition)) ?? []);
        if (given.Find(each => each.Filter.Leaves.Any(leaf => leaf is Filter.FitsSchema)) is ({ } parameter, _))
        {
            query.Refuse(parameter, "The feed cannot filter by .valid, because a new schema changes no document. Use a list.");
        }

        var testsOnlyId = given.ToLookup(each => each.Filter.Leaves.All(IsOnId), each => each.Filter);
        return new([.. testsOnlyId[true]], [.. testsOnlyId[false]]);
    }

    /// <inheritdoc cref="Filter.WithCollation"/>
    public ContentFilter WithCollation(Collation collation) =>
        this with { OnContent = [.. OnContent.Select(condition => condition.WithCollation(collation))] };

    private static bool IsOnId(Filter leaf) => leaf is Filter.Field condition && condition.Path.Equals(FieldPath.Id);

    private static string? AdviceFor(string name)
    {
        if (Array.Find(Mistakes, mistake => mistake.Names.Contains(name)).Advice is { } advice)
        {
            return advice;
        }

        if (name.Split('.') is ["document" or "previous", _, ..] && !name.EndsWith(']'))
        {
            return "Name the field alone: a filter tests the document both before and after the change.";
        }

        var meant = Array.Find(Parameters, known => EditDistance.Between(name.ToUpperInvariant(), known.ToUpperInvariant()) <= 1);
        return meant is null || meant == name ? null : $"Did you mean '{meant}'?";
    }

    private static Filter? ReadWhere(QueryStringReader query, byte[] json)
    {
        if (DocumentValidator.FindFault(json, MaxJsonDepth, anyRoot: false) is { } malformed)
        {
            query.Refuse(WhereParameter, $"'{WhereParameter}' must be a JSON object, such as {Example}. {malformed.Detail}");
            return null;
        }

        var where = JsonFilter.Parse(json, FilterRules.OfQuery, out var error);
        if (error is not null)
        {
            query.Refuse(Problems.InvalidRequest(WhereParameter, error.Detail) with { Path = error.Place });
        }
        else if (where?.Bytes > MaxBytes)
        {
            query.Refuse(WhereParameter, "The filter needs too much memory for a feed. Use fewer values, or simpler patterns.");
        }

        return where?.Filter;
    }
}
