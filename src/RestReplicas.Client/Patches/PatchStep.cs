using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Patches;

/// <summary>A part of a typed patch.</summary>
/// <param name="Path">The field to name if an operation fails.</param>
/// <param name="Operations">Operations of a JSON Patch.</param>
internal sealed record PatchStep(string Path, IReadOnlyList<string> Operations)
{
    /// <summary>The number of the builder's call that has added the step, from 0.</summary>
    public int Call { get; init; }

    /// <summary>Whether the step only stores a field in today's form, for the steps after it.</summary>
    public bool IsPreparation { get; private init; }

    public static PatchStep Of(StoredMember target, params string[] operations) => new(target.Path, operations);

    /// <summary>Returns the step after which a field is stored under its own name, with the value that it reads as.</summary>
    /// <param name="isCounter">Whether an increment follows, which takes a missing field for 0.</param>
    public static PatchStep Prepare(StoredMember field, bool isCounter)
    {
        var absence = Absence.Of(field, field);
        var fill = new Fill(field, absence.HasValue ? field.Write(absence.Value) : null);
        List<string> operations = fill.IsNeeded ? [fill.Json] : [];
        if (!absence.HasValue && !(isCounter && absence.IsKnown))
        {
            operations.Add(RequireField(field.Pointer));
        }

        return new(field.Path, operations) { IsPreparation = true };
    }

    public static string Operation(string name, string pointer, string? json = null)
    {
        var value = json is null ? "" : $",\"value\":{json}";
        return $$"""{"op":"{{name}}","path":{{JsonText.Quote(pointer)}}{{value}}}""";
    }

    /// <summary>Returns operations that remove a field if it exists. <c>remove</c> alone fails for a missing one.</summary>
    public static string[] Discard(string pointer) => [Operation("add", pointer, "null"), Operation("remove", pointer)];

    /// <summary>Moving a field to its own place fails if the field is missing, and changes nothing otherwise.</summary>
    private static string RequireField(string pointer) =>
        $$"""{"op":"move","from":{{JsonText.Quote(pointer)}},"path":{{JsonText.Quote(pointer)}}}""";
}
