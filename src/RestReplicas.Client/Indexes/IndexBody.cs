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
    public static IndexBody Of(
        StoredMember document, IEnumerable<LambdaExpression> selectors, bool isUnique, bool ignoresCase, LambdaExpression? where)
    {
        var paths = selectors.SelectMany(selector => PathsOf(selector, document)).Select(JsonText.Quote).ToList();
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
        return new(inUrl is { IsExact: true } ? Unique("where", JsonText.Quote(inUrl.Text)) : Unique("filter", FilterOf(condition, inUrl)));

        string Unique(string name, string json) =>
            $$"""{{{fields}},"unique":true,"ignoreCase":{{(ignoresCase ? "true" : "false")}},"{{name}}":{{json}}}""";
    }

    private static string FilterOf(Condition condition, UrlCondition? earlier)
    {
        var exact = Matches.Certain(condition);
        return WhereJson.Write(earlier?.AddTo(exact) ?? exact);
    }

    /// <summary>Returns the path of <c>s =&gt; s.Room</c>, or those of <c>s =&gt; new { s.Room, s.Nights }</c>.</summary>
    private static IEnumerable<string> PathsOf(LambdaExpression selector, StoredMember root)
    {
        var members = new MemberFinder(selector, root);
        IEnumerable<Expression> parts = selector.Body is NewExpression { Members: not null } several ? several.Arguments : [selector.Body];
        return parts.SelectMany(part => PathsOf(part, members));
    }

    private static IEnumerable<string> PathsOf(Expression part, MemberFinder members)
    {
        if (part is MethodCallExpression { Method.Name: "Select", Arguments: [var list, LambdaExpression selector] })
        {
            var outer = members.FindArray(list);
            return PathsOf(selector, outer.Element(selector.Parameters[0].Type)).Select(path => FieldPath.Join($"{outer.Path}[]", path));
        }

        return members.Find(part) switch
        {
            { Kind: JsonTypeInfoKind.None } value => [value.Path],
            { Kind: JsonTypeInfoKind.Enumerable } array when HasSingleValues(array) => [$"{array.Path}[]"],
            _ => throw Unsupported.Because(part, "An index holds no objects. Name a property: o.Buyer.Name, o.Lines.Select(l => l.Sku)."),
        };
    }

    private static bool HasSingleValues(StoredMember array) =>
        StoredMember.ItemTypeOf(array.ValueType) is not { } type || array.Element(type).Kind == JsonTypeInfoKind.None;
}
