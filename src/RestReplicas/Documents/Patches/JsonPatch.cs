using RestReplicas.Documents.Json;
using RestReplicas.Model.Json;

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

    /// <summary>Gives a missing field a value, and does nothing otherwise. It is not in RFC 6902.</summary>
    Fill,
}

/// <param name="From">The source, for <c>move</c>, <c>copy</c> and <c>fill</c>.</param>
/// <param name="Value">The value, for <c>add</c>, <c>replace</c>, <c>test</c>, <c>increment</c> and <c>fill</c>.</param>
public sealed record PatchOperation(PatchVerb Verb, JsonPointer Path, JsonPointer? From, EditableValue? Value)
{
    /// <summary>For <c>fill</c>, whether a null is removed first.</summary>
    public bool DropsNull { get; init; }

    /// <summary>For <c>increment</c>, the least sum that is allowed; null for any.</summary>
    public EditableValue? Minimum { get; init; }

    /// <summary>For <c>increment</c>, the greatest sum that is allowed; null for any.</summary>
    public EditableValue? Maximum { get; init; }
}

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
        ["fill"] = PatchVerb.Fill,
    };

    /// <summary>Returns the operations, or the error and the value that caused it.</summary>
    /// <param name="path">JSON Pointer to the patch in the request body; empty if the patch is the whole body.</param>
    public static (IReadOnlyList<PatchOperation> Operations, ValidationError? Fault) Read(ReadOnlyMemory<byte> json, string path, int most)
    {
        using var patch = JsonTree.ParseTop(json, most + 1);
        var whole = patch.SliceOf(JsonTree.Root);
        if (whole.Kind != JsonValueKind.Array)
        {
            return ([], new("A JSON Patch is an array of operations (RFC 6902 §3).", whole, path));
        }

        if (patch.CountOf(JsonTree.Root) > most)
        {
            return ([], new($"A patch has at most {most} operations here (Documents:MaxPatchOperations).", whole, path));
        }

        var operations = new List<PatchOperation>(patch.CountOf(JsonTree.Root));
        foreach (var element in patch.ChildrenOf(JsonTree.Root))
        {
            var (operation, fault) = Read(patch.SliceOf(element), $"{path}/{operations.Count}");
            if (operation is null)
            {
                return ([], fault);
            }

            operations.Add(operation);
        }

        return (operations, null);
    }

    public static bool IsOperation(JsonSlice value) => Read(value, at: "").Operation is not null;

    /// <summary>Parses one operation. Members that are not defined for its <c>op</c> are ignored (RFC 6902 §4).</summary>
    private static (PatchOperation? Operation, ValidationError? Fault) Read(JsonSlice whole, string at)
    {
        if (whole.Kind != JsonValueKind.Object)
        {
            return Fault("An operation is an object: {\"op\": \"add\", \"path\": \"/a\", \"value\": 1}.", whole, at);
        }

        using var operation = JsonTree.ParseTop(whole.Text);
        if (operation.FindString("op") is not { } op || !Verbs.TryGetValue(op, out var verb))
        {
            return Fault($"'op' is one of: {string.Join(", ", Verbs.Keys)}.", operation["op"] ?? whole, at + "/op");
        }

        if (ReadPointer(operation, "path") is not { } path)
        {
            return Fault(NoPointer("path"), operation["path"] ?? whole, at + "/path");
        }

        if (verb == PatchVerb.Increment)
        {
            return ReadIncrement(operation, operation["value"] ?? whole, path, at);
        }

        if (verb == PatchVerb.Fill)
        {
            return ReadFill(operation, path, at);
        }

        var from = verb is PatchVerb.Move or PatchVerb.Copy ? ReadPointer(operation, "from") : null;
        if (from is null && verb is PatchVerb.Move or PatchVerb.Copy)
        {
            return Fault(NoPointer("from"), operation["from"] ?? whole, at + "/from");
        }

        if (verb == PatchVerb.Move && from!.IsAbove(path))
        {
            return Fault("Nothing can be moved into itself (RFC 6902 §4.4).", operation["from"]!.Value, at + "/from");
        }

        if (verb is not (PatchVerb.Add or PatchVerb.Replace or PatchVerb.Test))
        {
            return (new(verb, path, from, Value: null), null);
        }

        return operation["value"] is { } value
            ? (new(verb, path, From: null, EditableValue.Of(value)), null)
            : Fault($"'{op}' needs a 'value', which may be null.", whole, at);
    }

    /// <param name="amount">The operation's value, or the operation if it has none.</param>
    private static (PatchOperation?, ValidationError?) ReadIncrement(JsonTree operation, JsonSlice amount, JsonPointer path, string at)
    {
        if (amount.Kind != JsonValueKind.Number)
        {
            const string NeedsNumber = "'increment' needs a 'value' that is a number, without quotes: 1, or -0.5 to subtract.";
            return Fault(NeedsNumber, amount, at + "/value");
        }

        if (!new ExactNumber(amount.Text).CanBeAdded)
        {
            var tooLong = $"'increment' takes up to {ExactNumber.MaxAddedDigits} digits before and after the point, when written out.";
            return Fault(tooLong, amount, at + "/value");
        }

        foreach (var name in (string[])["minimum", "maximum"])
        {
            if (operation[name] is { Kind: not JsonValueKind.Number } other)
            {
                return Fault($"'{name}' is a number, without quotes.", other, $"{at}/{name}");
            }
        }

        var increment = new PatchOperation(PatchVerb.Increment, path, From: null, EditableValue.Of(amount));
        return (increment with { Minimum = LimitOf("minimum"), Maximum = LimitOf("maximum") }, null);

        EditableValue? LimitOf(string name) => operation[name] is { } limit ? EditableValue.Of(limit) : null;
    }

    private static (PatchOperation?, ValidationError?) ReadFill(JsonTree operation, JsonPointer path, string at)
    {
        var from = ReadPointer(operation, "from");
        if (operation["from"] is { } source && from?.IsBeside(path) != true)
        {
            return Fault("'from' of a 'fill' is a JSON Pointer to another field of the same object.", source, at + "/from");
        }

        if (operation["dropNull"] is { Kind: not (JsonValueKind.True or JsonValueKind.False) } flag)
        {
            return Fault("'dropNull' is true or false.", flag, at + "/dropNull");
        }

        if (operation["value"] is null && from is null && operation["dropNull"] is null)
        {
            return Fault("'fill' needs a 'value', a 'from' or 'dropNull'.", operation["path"]!.Value, at);
        }

        var value = operation["value"] is { } given ? EditableValue.Of(given) : null;
        return (new(PatchVerb.Fill, path, from, value) { DropsNull = operation["dropNull"]?.Kind == JsonValueKind.True }, null);
    }

    private static JsonPointer? ReadPointer(JsonTree operation, string member) =>
        operation.FindString(member) is { } text ? JsonPointer.Parse(text) : null;

    private static string NoPointer(string member) =>
        $"'{member}' is a JSON Pointer: empty, or '/' before every name, in which ~0 is '~' and ~1 is '/' (RFC 6901).";

    private static (PatchOperation?, ValidationError?) Fault(string detail, JsonSlice value, string path) =>
        (null, new(detail, value, path));
}
