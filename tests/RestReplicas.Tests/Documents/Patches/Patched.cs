using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;

namespace RestReplicas.Tests.Documents.Patches;

/// <summary>Patches as texts.</summary>
internal static class Patched
{
    public static readonly DocumentOptions Limits = new();

    public static WorkBudget Limitless => new(long.MaxValue);

    public static EditableValue Value(string json) => EditableValue.Of(Bytes(json));

    public static byte[] Bytes(string json)
    {
        var bytes = Encoding.UTF8.GetBytes(json);
        Assert.Null(DocumentValidator.FindFault(bytes, Limits.MaxDepth + 2, anyRoot: true));
        return bytes;
    }

    public static Patch Read(string patch) => Patch.Read(Bytes(patch), "", Limits).Patch!;

    public static string Text(EditableValue value) => Encoding.UTF8.GetString(value.ToBytes());

    public static ValidationError? SyntaxFault(string patch) => JsonPatch.Read(Bytes(patch), "", Limits.MaxPatchOperations).Fault;

    /// <summary>What a JSON Patch makes of any value, or why it cannot.</summary>
    public static (string? Result, PatchError? Fault) Apply(string document, string patch)
    {
        var (operations, malformed) = JsonPatch.Read(Bytes(patch), "", Limits.MaxPatchOperations);
        Assert.Null(malformed);
        var (result, fault) = new JsonPatchApplier(Limits.MaxBytes, Limits.MaxDepth, Limitless).Apply(Value(document), operations);
        return (result is null ? null : Text(result), fault);
    }

    public static string Merge(string document, string patch) => Text(MergePatch.Apply(Value(document), Value(patch), Limitless));
}
