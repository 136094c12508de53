using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.UrlForms;

/// <summary>A filter of a query or of a unique index, as in a URL. It holds if the value at one of its paths passes the operator.</summary>
/// <param name="Values">As JSON. Only <c>in</c> has more than one.</param>
internal sealed partial record UrlFilter(string[] Paths, string Operator, params string[] Values)
{
    /// <summary>The only path. A unique index has no filter on several.</summary>
    public string Path => Paths.Single();

    public string Name => $"{Target}[{(Operator == "in" && Values is [_] ? "eq" : Operator)}]";

    /// <summary>Several if there are many values.</summary>
    public IEnumerable<string> Parameters =>
        Values.Select(Uri.EscapeDataString).Chunk(FilterText.MaxValues).Select(some => $"{Name}={string.Join(',', some)}");

    public string Text => FilterText.Query(Parameters);

    private string Target => Paths is [var only] ? FilterText.Encode(only) : $"[{string.Join(',', Paths.Select(FilterText.Encode))}]";

    /// <summary>Returns null unless the condition is a test of one field, with an operator that URLs have.</summary>
    public static UrlFilter? Of(Condition stored) => stored switch
    {
        FieldTest { Operator: "$eq" or "$in" } test => OneOf(test.Path, test.Operands()),
        FieldTest { Operator: "$gt" or "$gte" or "$lt" or "$lte" or "$prefix" or "$exists" } test =>
            new([test.Path], test.Operator[1..], test.Operand),
        _ => null,
    };

    public static UrlFilter Exists(string path, bool exists) => new([path], "exists", exists ? "true" : "false");

    public static UrlFilter OneOf(string path, string[] values) => new([path], "in", values);

    public static List<UrlFilter> NoneOf(string path, string[] values) => [.. values.Select(value => new UrlFilter([path], "ne", value))];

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

        return one.Operator == "in" && one.Paths.SequenceEqual(other.Paths)
            ? one with { Values = [.. one.Values.Union(other.Values)] }
            : null;
    }

    public bool IsInside(StoredMember member) => Path.StartsWith($"{member.Path}.", StringComparison.Ordinal);
}
