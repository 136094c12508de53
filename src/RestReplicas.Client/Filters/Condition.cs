using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Filters;

/// <summary>A node in the tree of a filter. The factory methods fold constants, so only a whole tree is ever true or false.</summary>
internal abstract record Condition
{
    public static Condition True { get; } = new AllOf([]);

    public static Condition False { get; } = new AnyOf([]);

    public bool IsTrue => this is AllOf([]);

    public bool IsFalse => this is AnyOf([]);

    /// <summary>The conditions that "and", "or" and "not" combine.</summary>
    public IEnumerable<Condition> Leaves() => this switch
    {
        AllOf(var parts) => parts.SelectMany(part => part.Leaves()),
        AnyOf(var parts) => parts.SelectMany(part => part.Leaves()),
        Negation(var part) => part.Leaves(),
        _ => [this],
    };

    /// <summary>The conditions that must all hold for this one to hold.</summary>
    public IReadOnlyList<Condition> Conjuncts() => this is AllOf(var parts) ? parts : [this];

    public static Condition Constant(bool isTrue) => isTrue ? True : False;

    public static Condition And(params IEnumerable<Condition> conditions)
    {
        var parts = conditions.SelectMany(condition => condition is AllOf all ? all.Parts : [condition]).ToList();
        return parts is [var only] ? only : parts.Find(part => part.IsFalse) ?? new AllOf(parts);
    }

    public static Condition Or(params IEnumerable<Condition> conditions)
    {
        var parts = conditions.SelectMany(condition => condition is AnyOf any ? any.Parts : [condition]).ToList();
        return parts is [var only] ? only : parts.Find(part => part.IsTrue) ?? new AnyOf(parts);
    }

    public static Condition Not(Condition condition) => condition switch
    {
        { IsTrue: true } => False,
        { IsFalse: true } => True,
        Negation(var part) => part,
        _ => new Negation(condition),
    };

    /// <summary>Returns the tree with other leaves.</summary>
    public Condition Replace(Func<Condition, Condition> replace) => Replace((leaf, _) => replace(leaf), isNegated: false);

    /// <param name="replace">Also gets whether the leaf is below an odd number of negations.</param>
    public Condition Replace(Func<Condition, bool, Condition> replace, bool isNegated) => this switch
    {
        AllOf(var parts) => And(parts.Select(part => part.Replace(replace, isNegated))),
        AnyOf(var parts) => Or(parts.Select(part => part.Replace(replace, isNegated))),
        Negation(var part) => Not(part.Replace(replace, !isNegated)),
        _ => replace(this, isNegated),
    };
}

internal sealed record AllOf(IReadOnlyList<Condition> Parts) : Condition;

internal sealed record AnyOf(IReadOnlyList<Condition> Parts) : Condition;

internal sealed record Negation(Condition Part) : Condition;

/// <summary>An operator of the cluster on one field. It never holds for a missing field.</summary>
/// <param name="Path">Empty for the element inside <see cref="AnyElement"/>.</param>
/// <param name="Operand">As JSON.</param>
internal sealed record FieldTest(string Path, FilterOperator Operator, string Operand) : Condition
{
    public static FieldTest NoDocument { get; } = new(".id", FilterOperator.In, "[]");

    public bool IsNullTest => this == HasType(Path, "null");

    public static FieldTest Exists(string path) => new(path, FilterOperator.Exists, "true");

    public static FieldTest HasType(string path, string type) => new(path, FilterOperator.Type, $"\"{type}\"");

    public static Condition HasId(params IEnumerable<string> ids) => In(".id", ids.Select(JsonText.Quote));

    /// <param name="values">As JSON, without null.</param>
    public static Condition In(string path, IEnumerable<string> values) => values.Distinct().ToList() switch
    {
        [] => False,
        [var only] => new FieldTest(path, FilterOperator.Eq, only),
        var several => new FieldTest(path, FilterOperator.In, $"[{string.Join(',', several)}]"),
    };

    /// <summary>Returns the JSON of each value of <c>$in</c>, or the single operand of another operator.</summary>
    public string[] Operands()
    {
        using var json = JsonDocument.Parse(Operator == FilterOperator.In ? Operand : $"[{Operand}]");
        return [.. json.RootElement.EnumerateArray().Select(value => value.GetRawText())];
    }
}

/// <summary>An element of the array meets a condition, whose paths begin at the element.</summary>
internal sealed record AnyElement(string Path, Condition Element) : Condition;

/// <summary>A test of a property, as the program wrote it.</summary>
/// <param name="Meaning">The condition on the stored JSON, which includes documents that lack the field.</param>
internal sealed record Comparison(StoredMember Member, ValueTest Test, Condition Meaning) : Condition
{
    /// <summary>Whether the stored value alone decides, without a test for a missing field or a derived type.</summary>
    public bool IsPlain => Matches.Certain(this).Leaves().SequenceEqual(Matches.Certain(Test.Stored).Leaves());
}

/// <summary>The documents for which a comparison has no known result. Neither the comparison nor its negation selects them.</summary>
/// <param name="Error">The message of the exception if such a document is stored; null to leave the document out.</param>
internal sealed record Undecided(Condition Documents, string? Error = null) : Condition;
