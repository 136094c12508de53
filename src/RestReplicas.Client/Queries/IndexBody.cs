using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Queries;

/// <summary>Writes the definition of an index whose paths and filters are expressions.</summary>
internal static class IndexBody
{
    private const string WhereRule =
        "The condition of a unique index compares members with values by ==, != and Contains, and joins these comparisons with &&.";

    public static string Write(
        StoredMember document, IEnumerable<LambdaExpression> selectors, bool isUnique, bool ignoresCase, LambdaExpression? where)
    {
        var paths = selectors.SelectMany(selector => PathsOf(selector, document)).ToList();
        var filters = where is null ? "" : FiltersOf(where, document);
        return JsonText.Write(json =>
        {
            json.WriteStartObject();
            if (paths is [var only])
            {
                json.WriteString("path", only); // which nodes of all releases know
            }
            else
            {
                json.WriteStartArray("paths");
                paths.ForEach(json.WriteStringValue);
                json.WriteEndArray();
            }

            if (isUnique)
            {
                json.WriteBoolean("unique", true);
                json.WriteBoolean("ignoreCase", ignoresCase);
                json.WriteString("where", filters);
            }

            json.WriteEndObject();
        });
    }

    /// <summary>Returns the path of <c>s =&gt; s.Room</c>, or those of <c>s =&gt; new { s.Room, s.Nights }</c>.</summary>
    private static IEnumerable<string> PathsOf(LambdaExpression selector, StoredMember document)
    {
        var members = new MemberFinder(selector, document);
        IEnumerable<Expression> parts = selector.Body is NewExpression { Members: not null } several ? several.Arguments : [selector.Body];
        return parts.Select(part => members.Find(part) switch
        {
            { Kind: JsonTypeInfoKind.None } value => value.Path,
            { Kind: JsonTypeInfoKind.Enumerable } array when HasSingleValues(array) => (array with { IsEach = true }).Path,
            _ => throw Unsupported.Because(part, "An index holds single values, or those of an array, but no objects."),
        });
    }

    private static bool HasSingleValues(StoredMember array)
    {
        var type = array.ValueType.GetElementType() ?? array.ValueType.GenericTypeArguments.FirstOrDefault();
        return type is null || MemberFinder.ItemOf(array, type, "0").Kind == JsonTypeInfoKind.None;
    }

    private static string FiltersOf(LambdaExpression where, StoredMember document)
    {
        var conditions = PredicateTranslator.Translate(where, document);
        if (conditions is [Never])
        {
            throw Unsupported.Because(where, "It holds for no document, so the index would refuse nothing.");
        }

        var filters = ValueFilters.Of(conditions, isForIndex: true);
        if (filters.Find(filter => !IsAllowed(filter)) is { } other)
        {
            throw Unsupported.Because(other.Source, WhereRule);
        }

        return FilterText.Write(filters, given: []);
    }

    private static bool IsAllowed(Filter filter) =>
        filter is { Operator: "in" or "ne" or "exists", Paths: [var path] } && !path.EndsWith("[]", StringComparison.Ordinal);
}
