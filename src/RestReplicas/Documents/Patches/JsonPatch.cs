using RestReplicas.Documents.Json;

namespace RestReplicas.Documents.Patches;

public enum PatchVerb
{
    Add,
    Remove,
    Replace,
    Move,
    Copy,
    Test,

    /// <summary>Adds to a number. It is not in RFC 6902.</summary>
    Increment,
}

/// <param name="From">The source, for <c>move</c> and <c>copy</c>.</param>
/// <param name="Value">The value, for <c>add</c>, <c>replace</c>, <c>test</c> and <c>increment</c>.</param>
public sealed record PatchOperation(PatchVerb Verb, JsonPointer Path, JsonPointer? From, RawJsonValue? Value);

/// <summary>Parses a JSON Patch (RFC 6902): operations that are applied in order, all or none.</summary>
public static class JsonPatch
{
    private static readonly Dictionary<string, PatchVerb> Verbs = new(StringComparer.Ordinal)
    {
        ["add"] = PatchVerb.Add,
        ["remove"] = PatchVerb.Remove,
        ["replace"] = PatchVerb.Replace,
        ["move"] = PatchVerb.Move,
        ["copy"] = PatchVerb.Copy,
        ["test"] = PatchVerb.Test,
        ["increment"] = PatchVerb.Increment,
    };

    /// <summary>Returns the operations, or the error and the value that caused it.</summary>
    /// <param name="path">JSON Pointer to the patch in the request body; empty if the patch is the whole body.</param>
    public static (IReadOnlyList<PatchOperation> Operations, ValidationError? Fault) Read(RawJsonValue patch, string path, int most)
    {
        if (patch.Kind != JsonValueKind.Array)
        {
            return ([], new("A JSON Patch is an array of operations (RFC 6902 §3).", patch, path));
        }

        if (patch.HasMoreThan(most))
        {
            return ([], new($"A patch has at most {most} operations here (Documents:MaxPatchOperations).", patch, path));
        }

        var operations = new List<PatchOperation>(patch.Members.Count);
        foreach (var member in patch.Members)
        {
            var (operation, fault) = Read(member.Value, $"{path}/{operations.Count}");
            if (operation is null)
            {
                return ([], fault);
            }

            operations.Add(operation);
        }

        return (operations, null);
    }

    /// <summary>Parses one operation. Members that are not defined for its <c>op</c> are ignored (RFC 6902 §4).</summary>
    private static (PatchOperation? Operation, ValidationError? Fault) Read(RawJsonValue operation, string at)
    {
        if (operation.Kind != JsonValueKind.Object)
        {
            return Fault("An operation is an object: {\"op\": \"add\", \"path\": \"/a\", \"value\": 1}.", operation, at);
        }

        if (operation["op"] is not { Kind: JsonValueKind.String } op || !Verbs.TryGetValue(op.GetString(), out var verb))
        {
            return Fault($"'op' is one of: {string.Join(", ", Verbs.Keys)}.", operation["op"] ?? operation, at + "/op");
        }

        if (ReadPointer(operation["path"]) is not { } path)
        {
            return Fault(NoPointer("path"), operation["path"] ?? operation, at + "/path");
        }

        if (verb == PatchVerb.Increment)
        {
            return ReadIncrement(operation, path, at);
        }

        var from = verb is PatchVerb.Move or PatchVerb.Copy ? ReadPointer(operation["from"]) : null;
        if (from is null && verb is PatchVerb.Move or PatchVerb.Copy)
        {
            return Fault(NoPointer("from"), operation["from"] ?? operation, at + "/from");
        }

        if (verb == PatchVerb.Move && from!.IsAbove(path))
        {
            return Fault("Nothing can be moved into itself (RFC 6902 §4.4).", operation["from"]!, at + "/from");
        }

        var value = verb is PatchVerb.Add or PatchVerb.Replace or PatchVerb.Test ? operation["value"] : null;
        return value is null && verb is PatchVerb.Add or PatchVerb.Replace or PatchVerb.Test
            ? Fault($"'{op.GetString()}' needs a 'value', which may be null.", operation, at)
            : (new(verb, path, from, value), null);
    }

    private static (PatchOperation?, ValidationError?) ReadIncrement(RawJsonValue operation, JsonPointer path, string at)
    {
        if (operation["value"] is not { Kind: JsonValueKind.Number } amount)
        {
            const string NeedsNumber = "'increment' needs a 'value' that is a number, without quotes: 1, or -0.5 to subtract.";
            return Fault(NeedsNumber, operation["value"] ?? operation, at + "/value");
        }

        if (ExactNumber.Parse(amount.Text.Span) is null)
        {
            var tooLong = $"'increment' takes up to {ExactNumber.MaxDigits} digits before and after the point, when written out.";
            return Fault(tooLong, amount, at + "/value");
        }

        return (new(PatchVerb.Increment, path, From: null, amount), null);
    }

    private static JsonPointer? ReadPointer(RawJsonValue? value) =>
        value is { Kind: JsonValueKind.String } ? JsonPointer.Parse(value.GetString()) : null;

    private static string NoPointer(string member) =>
        $"'{member}' is a JSON Pointer: empty, or '/' before every name, in which ~0 is '~' and ~1 is '/' (RFC 6901).";

    private static (PatchOperation?, ValidationError?) Fault(string detail, RawJsonValue value, string path) =>
        (null, new(detail, value, path));
}
