using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.UrlForms;

/// <summary>A filter of a query or of a unique index, as in a URL. It holds if the value at one of its paths passes the operator.</summary>
/// <param name="Values">As JSON. Only <c>in</c> has more than one.</param>
internal sealed partial record UrlFilter(string[] Paths, FilterOperator Operator, params string[] Values)
{
    /// <summary>The only path. A unique index has no filter on several.</summary>
    public string Path => Paths.Single();

    public string Name => NameWith(Paths);

    /// <summary>Several if there are many values.</summary>
    public IEnumerable<QueryParameter> Parameters => Values.Chunk(QueryParameter.MaxValues).Select(ToParameter);

    /// <summary>Returns null unless the condition is a test of one field, with an operator that URLs have.</summary>
    public static UrlFilter? Of(Condition stored) => stored switch
    {
        FieldTest { Operator: FilterOperator.Eq or FilterOperator.In } test => OneOf(test.Path, test.Operands()),
        FieldTest test when test.Operator.IsRange() || test.Operator is FilterOperator.Prefix or FilterOperator.Exists =>
            new([test.Path], test.Operator, test.Operand),
        _ => null,
    };

    public static UrlFilter Exists(string path, bool exists) => new([path], FilterOperator.Exists, exists ? "true" : "false");

    public static UrlFilter OneOf(string path, string[] values) => new([path], FilterOperator.In, values);

    public static List<UrlFilter> NoneOf(string path, string[] values) =>
        [.. values.Select(value => new UrlFilter([path], FilterOperator.Ne, value))];

    /// <summary>Returns the filter for "one or the other"; null if there is none.</summary>
    public static UrlFilter? Either(UrlFilter? one, UrlFilter? other)
    {
        if (one is null || other is null || one.Operator != other.Operator)
        {
            return null;
        }

        if (one.Values.SequenceEqual(other.Values))
        {
            return one with { Paths = [.. one.Paths.Union(other.Paths)] };
        }

        return one.Operator == FilterOperator.In && one.Paths.SequenceEqual(other.Paths)
            ? one with { Values = [.. one.Values.Union(other.Values)] }
            : null;
    }

    public bool IsInside(StoredMember member) => Path.StartsWith($"{member.Path}.", StringComparison.Ordinal);

    private string NameWith(string[] paths)
    {
        var target = paths is [var only] ? only : $"[{string.Join(',', paths)}]";
        var written = Operator == FilterOperator.In && Values is [_] ? FilterOperator.Eq : Operator;
        return $"{target}[{written.UrlName()}]";
    }

    private QueryParameter ToParameter(string[] values)
    {
        var text = $"{NameWith([.. Paths.Select(FieldPath.Encode)])}={string.Join(',', values.Select(Uri.EscapeDataString))}";
        return new QueryParameter(Name, string.Join(',', values), text) { Operator = Operator, Paths = Paths };
    }
}
