using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;
using RestReplicas.Client.UrlForms;

namespace RestReplicas.Client.Indexes;

/// <summary>The definition of an index whose paths and condition are expressions.</summary>
internal sealed record IndexBody(string Json)
{
    /// <summary>For a unique index, the path of a computed property in its paths or its condition; otherwise null.</summary>
    public string? Computed { get; private init; }

    public static IndexBody Of(
        StoredMember document, IEnumerable<LambdaExpression> selectors, bool isUnique, bool ignoresCase, LambdaExpression? where)
    {
        var indexed = selectors.SelectMany(selector => PathsOf(selector, document)).ToList();
        var paths = indexed.ConvertAll(each => JsonText.Quote(each.Path));
        var fields = paths is [var only] ? $"\"path\":{only}" : $"\"paths\":[{string.Join(',', paths)}]";
        if (!isUnique)
        {
            return new($"{{{fields}}}");
        }

        var condition = where is null ? Condition.True : PredicateTranslator.Translate(where, document with { IsInUniqueIndex = true });
        if (condition.IsFalse)
        {
            throw Unsupported.Because(where!, "It holds for no document, so the index would refuse nothing.");
        }

        var inUrl = UrlCondition.Of(condition);
        var json = inUrl is { IsExact: true } ? Unique("where", JsonText.Quote(inUrl.Text)) : Unique("filter", FilterOf(condition, inUrl));
        var members = indexed.SelectMany(each => each.Members).Concat(Matches.FindComparisons(condition).Select(each => each.Member));
        return new(json) { Computed = members.SelectMany(member => member.Fields).FirstOrDefault(field => field.IsComputed)?.Path };

        string Unique(string name, string filter) =>
            $$"""{{{fields}},"unique":true,"ignoreCase":{{(ignoresCase ? "true" : "false")}},"{{name}}":{{filter}}}""";
    }

    private static string FilterOf(Condition condition, UrlCondition? earlier)
    {
        var exact = Matches.Certain(condition);
        return WhereJson.Write(earlier?.AddTo(exact) ?? exact);
    }

    /// <summary>Returns the path of <c>s =&gt; s.Room</c>, or those of <c>s =&gt; new { s.Room, s.Nights }</c>.</summary>
    private static IEnumerable<IndexedPath> PathsOf(LambdaExpression selector, StoredMember root)
    {
        var members = new MemberFinder(selector, root);
        IEnumerable<Expression> parts = selector.Body is NewExpression { Members: not null } several ? several.Arguments : [selector.Body];
        return parts.SelectMany(part => PathsOf(part, members));
    }

    private static IEnumerable<IndexedPath> PathsOf(Expression part, MemberFinder members)
    {
        if (part is MethodCallExpression { Method.Name: "Select", Arguments: [var list, LambdaExpression selector] })
        {
            var outer = members.FindArray(list);
            return PathsOf(selector, outer.Element(selector.Parameters[0].Type))
                .Select(inner => new IndexedPath(FieldPath.Join($"{outer.Path}[]", inner.Path), [outer, .. inner.Members]));
        }

        return members.Find(part) switch
        {
            { Kind: JsonTypeInfoKind.None } value => [new(value.Path, [value])],
            { Kind: JsonTypeInfoKind.Enumerable } array when HasSingleValues(array) => [new($"{array.Path}[]", [array])],
            _ => throw Unsupported.Because(part, "An index holds no objects. Name a property: o.Buyer.Name, o.Lines.Select(l => l.Sku)."),
        };
    }

    private static bool HasSingleValues(StoredMember array) =>
        StoredMember.ItemTypeOf(array.ValueType) is not { } type || array.Element(type).Kind == JsonTypeInfoKind.None;

    /// <param name="Members">The lists on the path, and the member at its end.</param>
    private sealed record IndexedPath(string Path, StoredMember[] Members);
}
