using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Updates;

/// <summary>An operator of the cluster on one member.</summary>
/// <param name="Operand">JSON. New elements are separated by commas, and <c>$rename</c> has the old path without quotes.</param>
internal sealed record UpdateOperation(UpdateOperator Operator, StoredMember Target, string Operand)
{
    /// <summary>The documents with an element for which the condition or the change has no known result.</summary>
    public Condition Undecided { get; init; } = Condition.False;

    /// <summary>For <see cref="UpdateOperator.InElements"/>, the changes inside the list.</summary>
    public ElementUpdate? Elements { get; init; }

    public bool AddsElements => Operator is UpdateOperator.Push or UpdateOperator.AddToSet;

    /// <summary>Whether the result depends on the member's value.</summary>
    public bool ReadsValue =>
        AddsElements || Operator is UpdateOperator.Inc or UpdateOperator.Min or UpdateOperator.Max or UpdateOperator.Pull;

    /// <summary>The operation as fields in the objects of operators.</summary>
    public IEnumerable<UpdateField> Fields => Operator switch
    {
        UpdateOperator.Rename => [new(Operator, Operand, UpdateField.Quote(Target.Path))],
        UpdateOperator.Set or UpdateOperator.Unset when Target.OtherName is { } other =>
            [new(Operator, Target.Path, Operand), new(UpdateOperator.Unset, Target.Parent!.PathOf(other), "null")],
        _ => [new(Operator, Target.Path, AddsElements ? $$"""{"$each":[{{Operand}}]}""" : Operand)],
    };

    /// <summary>Whether the operator gives the same result for a missing field as for this JSON.</summary>
    public bool TakesMissingFor(string json) => Operator switch
    {
        _ when json == "null" => true,
        UpdateOperator.Min => Comparisons.Compare(Target.Read(Operand), Target.Read(json)) <= 0,
        UpdateOperator.Max => Comparisons.Compare(Target.Read(Operand), Target.Read(json)) >= 0,
        _ => json is "0" or "[]",
    };
}

internal sealed partial record UpdateField(UpdateOperator Operator, string Path, string Json)
{
    /// <summary>The path to the elements at which <see cref="Path"/> begins, with its last dot; empty for the document.</summary>
    private string Prefix { get; init; } = "";

    public string QuotedPath => JsonText.Quote(Prefix + Escape(Path));

    public static string Quote(string path) => JsonText.Quote(Escape(path));

    public UpdateField InElements(string list, string filter) => this with { Prefix = $"{Escape(list)}.$[{filter}]." };

    /// <summary>Escapes each name that begins with <c>$</c>, so that a dictionary's key never stands for an array's elements.</summary>
    private static string Escape(string path) => BeforeDollar().Replace(path, @"\");

    [GeneratedRegex(@"(?<=^|\.)(?=\$)")]
    private static partial Regex BeforeDollar();
}
