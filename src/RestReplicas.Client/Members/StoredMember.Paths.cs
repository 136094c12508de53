using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

// Says where a member is, in the JSON and in the objects that are read from it.
internal sealed partial record StoredMember
{
    private const string SpecialInPaths = @"\.[],-";

    /// <summary>The value of a member behind a null, or of an element that does not exist.</summary>
    public static object Unreachable { get; } = new();

    /// <summary>The names and indexes that lead to the member from the document, or from the element of <c>Any</c>.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The object, array or typed id that has the member; null where <see cref="Names"/> begin.</summary>
    public StoredMember? Parent { get; init; }

    /// <summary>Returns the member's value in the value of <see cref="Parent"/>.</summary>
    public Func<object, object?>? Getter { get; init; }

    /// <inheritdoc cref="Properties.OtherNameOf"/>
    public string? OtherName { get; init; }

    public bool IsElement { get; init; }

    /// <summary>
    /// Whether the member is in the condition of a unique index. That condition must stay as programs have stored it, because
    /// the cluster refuses another one under the same name.
    /// </summary>
    public bool IsInUniqueIndex { get => field || Parent?.IsInUniqueIndex == true; init; }

    /// <summary>
    /// Whether conditions must leave out the documents that have the member in another form, because no search for such documents
    /// precedes them. Queries have that search (<see cref="Queries.OtherForms"/>).
    /// </summary>
    public bool ExcludesOtherForms { get => field || IsInUniqueIndex || Parent?.ExcludesOtherForms == true; init; }

    /// <summary>Whether the member stands for the document's id.</summary>
    public bool IsId { get; init; }

    /// <summary>Whether the member is the <c>Value</c> of a union, or a cast of it.</summary>
    public bool IsUnionValue => Parent is { Kind: JsonTypeInfoKind.Union } && Property is null;

    public bool IsDocument => Parent is null && !IsElement;

    /// <summary>After a cast to a derived type, the condition that the value has that type; otherwise null.</summary>
    public Condition? CastTest { get; init; }

    /// <summary>The path for filters, sorts and indexes, without percent-encoding.</summary>
    public string Path => IsId ? ".id" : string.Join('.', Names.Select(EscapeForPath));

    /// <summary>The path in C#, such as <c>Maker.Country</c>; null unless it leads from the document through properties only.</summary>
    public string? CSharpPath => (Parent, Property?.AttributeProvider) switch
    {
        ({ IsDocument: true }, MemberInfo declared) => declared.Name,
        ({ CSharpPath: { } outer }, MemberInfo declared) => $"{outer}.{declared.Name}",
        _ => null,
    };

    /// <summary>The JSON Pointer (RFC 6901).</summary>
    public string Pointer => string.Concat(Names.Select(name => $"/{EscapeForPointer(name)}"));

    public string? OtherPointer => OtherName is null ? null : $"{Parent!.Pointer}/{OtherName}";

    /// <summary>The condition that the field is stored under <see cref="OtherName"/>.</summary>
    public Condition IsRespelled => OtherName is null ? Condition.False : FieldTest.Exists(Parent!.PathOf(OtherName));

    /// <summary>The condition that the field's object is stored, but not the field.</summary>
    public Condition IsMissing => Condition.And(
        Parent!.Names is [] ? Condition.True : FieldTest.HasType(Parent.Path, "object"),
        Condition.Not(FieldTest.Exists(Path)),
        ExcludesOtherForms ? Condition.Not(IsRespelled) : Condition.True);

    /// <summary>The condition that the field is null. The cluster's test alone also holds for an array that contains a null.</summary>
    public Condition IsNull => Condition.And(FieldTest.HasType(Path, "null"), Condition.Not(FieldTest.HasType(Path, "array")));

    /// <summary>The properties on the path, the outermost first.</summary>
    public IEnumerable<StoredMember> Fields => (Parent?.Fields ?? []).Concat(Property is null ? [] : [this]);

    /// <summary>Returns none for null, and for the default of <c>ImmutableArray</c>, which throws when it is enumerated.</summary>
    public static IEnumerable<object?> ElementsOf(object? list) =>
        list is IEnumerable elements && !list.Equals(Evaluator.DefaultOf(list.GetType())) ? elements.Cast<object?>() : [];

    public string PathOf(string name) => FieldPath.Join(Path, EscapeForPath(name));

    /// <summary>Returns any element of this array, as the beginning of further paths.</summary>
    public StoredMember Element(Type type) => new(Options, type)
    {
        Contract = ContractOf(type, Options),
        NumberHandling = NumberHandling,
        IsElement = true,
        IsInUniqueIndex = IsInUniqueIndex,
        ExcludesOtherForms = ExcludesOtherForms,
    };

    /// <summary>Returns one element of this array, or an entry of this dictionary.</summary>
    public StoredMember Item(Type type, string name) =>
        Element(type) with { Names = [.. Names, name], Parent = this, IsElement = Kind == JsonTypeInfoKind.Enumerable };

    /// <summary>Returns the member's value, given that of a member on its path.</summary>
    /// <param name="outer">Null for the beginning of the path.</param>
    public object? ValueIn(StoredMember? outer, object? value)
    {
        if (ReferenceEquals(this, outer) || Parent is null)
        {
            return value;
        }

        var owner = Parent.ValueIn(outer, value);
        return Parent.ValueType.IsInstanceOfType(owner) ? Getter!(owner) : Unreachable;
    }

    private static string EscapeForPath(string name) =>
        string.Concat(name.Select(letter => SpecialInPaths.Contains(letter, StringComparison.Ordinal) ? $"\\{letter}" : $"{letter}"));

    private static string EscapeForPointer(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
}
