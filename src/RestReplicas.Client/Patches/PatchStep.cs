using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Patches;

/// <summary>A part of a typed patch. JSON Patch has no "if", so a step has a variant for each stored form of a field.</summary>
/// <param name="Path">The field to name if no variant fits.</param>
/// <param name="Variants">The first is for the documents that the type writes today.</param>
internal sealed record PatchStep(string Path, IReadOnlyList<PatchVariant> Variants)
{
    /// <summary>The number of the builder's call that has added the step, from 0.</summary>
    public int Call { get; init; }

    /// <summary>Whether the step only stores a field in today's form, for the steps after it.</summary>
    public bool IsPreparation { get; private init; }

    public static PatchStep Of(StoredMember target, params string[] operations) => new(target.Path, [new PatchVariant(operations)]);

    /// <summary>Returns the step after which a field is stored under its own name, with the value that it reads as.</summary>
    /// <param name="isCounter">Whether an increment follows, which takes a missing field for 0.</param>
    public static PatchStep Prepare(StoredMember field, bool isCounter)
    {
        var absence = Absence.Of(field, field);
        var initial = absence.HasValue ? field.Write(absence.Value) : null;
        var startsAtZero = isCounter && absence.IsKnown && initial is null or "0";
        var variants = new List<PatchVariant>();
        if (startsAtZero)
        {
            variants.Add(new(field.OtherPointer is { } unused ? RequireMissingOrZero(unused) : []));
        }

        variants.Add(new([Move(field.Pointer, field.Pointer)])); // fails for a missing field, and changes nothing else
        if (field.OtherPointer is { } other)
        {
            var hasOnlyOther = Condition.And(field.IsRespelled, Condition.Not(FieldTest.Exists(field.Path)));
            variants.Add(new([Move(other, field.Pointer)]) { Documents = hasOnlyOther });
        }

        if (initial is not null && !startsAtZero)
        {
            variants.Add(new([Operation("add", field.Pointer, initial)]) { Documents = absence.Documents, Overwrites = true });
        }

        return new(field.Path, variants) { IsPreparation = true };
    }

    public static string Operation(string name, string pointer, string? json = null)
    {
        var value = json is null ? "" : $",\"value\":{json}";
        return $$"""{"op":"{{name}}","path":{{JsonText.Quote(pointer)}}{{value}}}""";
    }

    /// <summary>Returns operations that remove a field if it exists. <c>remove</c> alone fails for a missing one.</summary>
    public static string[] Discard(string pointer) => [Operation("add", pointer, "null"), Operation("remove", pointer)];

    private static string[] RequireMissingOrZero(string pointer) =>
        [Operation("increment", pointer, "0"), Operation("test", pointer, "0"), Operation("remove", pointer)];

    private static string Move(string from, string to) =>
        $$"""{"op":"move","from":{{JsonText.Quote(from)}},"path":{{JsonText.Quote(to)}}}""";
}

/// <param name="Operations">Operations of a JSON Patch.</param>
internal sealed record PatchVariant(IReadOnlyList<string> Operations)
{
    /// <summary>The documents of an earlier form that the variant converts; null if it converts none.</summary>
    public Condition? Documents { get; init; }

    /// <summary>Whether the operations would also succeed if somebody has stored the field meanwhile, and lose its value.</summary>
    public bool Overwrites { get; init; }

    public static string ToJson(params IEnumerable<PatchVariant> variants) =>
        $"[{string.Join(',', variants.SelectMany(variant => variant.Operations))}]";
}
