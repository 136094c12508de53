using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Filters;

/// <summary>A URL filter that holds if the value at one of its paths passes the operator. It never holds for a missing field.</summary>
/// <param name="Values">As JSON. Only <c>in</c> has more than one.</param>
internal sealed record UrlComparison(string[] Paths, string Operator, string[] Values)
{
    private const int MaxPaths = 16;

    /// <summary>Returns null if the condition is a negation, or no URL filter has its meaning.</summary>
    public static UrlComparison? Of(Condition condition) => condition switch
    {
        Comparison comparison when IsPlain(comparison) => OfPlain(comparison),
        AnyOf([_, ..] parts) => parts.Select(Of).Aggregate(Either),
        _ => null,
    };

    /// <summary>Returns null if the filter has too many paths or values.</summary>
    /// <param name="earlier">The other parameters of the query.</param>
    public List<string>? ToParameters(List<string> earlier)
    {
        var @operator = Operator == "in" && Values is [_] ? "eq" : Operator;
        var paths = Paths;
        if (paths is [var path] && MayBeAlternative($"{path}[{@operator}]", earlier))
        {
            paths = [path, path]; // a filter on several paths is never an alternative to another filter
        }

        if (paths.Length > MaxPaths || (paths.Length > 1 && Values.Length > FilterText.MaxValues))
        {
            return null;
        }

        var target = paths is [var only] ? FilterText.Encode(only) : $"[{string.Join(',', paths.Select(FilterText.Encode))}]";
        var lists = Values.Select(Uri.EscapeDataString).Chunk(FilterText.MaxValues);
        return [.. lists.Select(values => $"{target}[{@operator}]={string.Join(',', values)}")];
    }

    /// <summary>Whether the filter holds only if the field at this path is stored, and is not null.</summary>
    public bool NeedsValueAt(string path) => Paths switch
    {
        [var own] when own == path => Operator != "exists",
        [var own] => own == $"{path}[]" || FilterText.IsWithin(own, path, StringComparison.Ordinal),
        _ => false,
    };

    private static bool MayBeAlternative(string name, List<string> earlier) =>
        FilterText.MeansEither(name) && earlier.Select(FilterText.NameOf).Any(other => other == name || other == ".filters");

    /// <summary>
    /// Whether the stored value alone decides, without a test for a missing field or a derived type. A URL's <c>7</c> also matches
    /// <c>"7"</c>, which is the same value for a number property, but not for an <see cref="object"/>.
    /// </summary>
    private static bool IsPlain(Comparison comparison) =>
        (comparison.Member.Type != typeof(object) || comparison.Test.Values is null)
        && Matches.Certain(comparison).Leaves().SequenceEqual(Matches.Certain(comparison.Test.Stored).Leaves());

    private static UrlComparison? OfPlain(Comparison comparison) => comparison.Test.Stored switch
    {
        _ when comparison.Test.Substring is { } part => new([comparison.Member.Path], "contains", [JsonText.Quote(part)]),
        FieldTest { Operator: "$eq" or "$in" } test => new([test.Path], "in", test.Operands()),
        FieldTest { Operator: "$gt" or "$gte" or "$lt" or "$lte" or "$prefix" or "$exists" } test =>
            new([test.Path], test.Operator[1..], [test.Operand]),
        AnyElement { Path: not "" } any when Of(any.Element) is { Paths: [""] } element => element with { Paths = [$"{any.Path}[]"] },
        _ => null,
    };

    private static UrlComparison? Either(UrlComparison? one, UrlComparison? other)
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
}
