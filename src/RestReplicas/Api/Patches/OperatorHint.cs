using RestReplicas.Documents.Patches;
using RestReplicas.Documents.Patches.Updates;

namespace RestReplicas.Api.Patches;

/// <summary>Tells a client that its write has stored an update's operator as data. Such a write is valid.</summary>
internal static class OperatorHint
{
    /// <summary>
    /// The maximum number of strings with <c>$</c> to examine. The search is limited and does not parse, so any thread may run it.
    /// </summary>
    private const int MaxCandidates = 100;

    private const int MaxNameLength = 20;

    private const string Advice =
        """An update has its operators at the top, such as {"$inc": {"points": 5}}. """
        + "Send it in a PATCH with Content-Type: application/json, or to _update in the field 'update'.";

    private const string OfNameless =
        "A field without a name was stored. In double quotes, a shell replaces an operator such as $inc with nothing, "
        + """so put the JSON in single quotes. To remove the field, patch it with null: {"": null}, at the same path.""";

    private static readonly SearchValues<byte> Letters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);

    /// <summary>Names of objects in JSON Schema and in Extended JSON, which are no misspelt operators.</summary>
    private static readonly string[] DataNames =
        ["$defs", "$vocabulary", "$binary", "$date", "$dbPointer", "$regularExpression", "$timestamp"];

    private static ReadOnlySpan<byte> Space => " \t\r\n"u8;

    public static string? Of(Patch patch) =>
        ValuesOf(patch).Select(value => value is null ? null : OfPatched(value.Text.Span)).FirstOrDefault(hint => hint is not null);

    public static string? Of(ReadOnlySpan<byte> json)
    {
        var start = 0;
        for (var tried = 0; tried < MaxCandidates && json[start..].IndexOf("\"$"u8) is >= 0 and var found; tried++)
        {
            var isFirstField = tried == 0 && json[..found].Trim(Space) is [(byte)'{'];
            start += found + "\"$".Length;
            if (OperatorAt(json[start..], isFirstField) is { } name)
            {
                var advice = MistakenPatches.UpdateOperators.Contains(name) ? Advice : "No operator has that name: check its spelling.";
                return $"{name} was stored as the name of a field, and not applied. {advice}";
            }
        }

        return null;
    }

    /// <summary>Only a patch gets a hint for a field without a name, because documents such as npm's lock files have one.</summary>
    private static string? OfPatched(ReadOnlySpan<byte> json) => Of(json) ?? (StoresNamelessField(json) ? OfNameless : null);

    private static bool StoresNamelessField(ReadOnlySpan<byte> json)
    {
        var start = 0;
        for (var tried = 0; tried < MaxCandidates && json[start..].IndexOf("\"\""u8) is >= 0 and var found; tried++)
        {
            var beginsField = json[..(start + found)].TrimEnd(Space) is [.., (byte)'{' or (byte)','];
            start += found + "\"\"".Length;
            if (beginsField && json[start..].TrimStart(Space) is [(byte)':', .. var value] && !value.TrimStart(Space).StartsWith("null"u8))
            {
                return true;
            }
        }

        return false;
    }

    private static IEnumerable<EditableValue?> ValuesOf(Patch patch) => patch switch
    {
        Patch.Merge merge => [merge.Value],
        Patch.Operations list => list.Made.Where(operation => operation.Verb != PatchVerb.Test).Select(operation => operation.Value),
        Patch.Update update => update.Tree.Operations.SelectMany(ValuesOf),
        _ => [],
    };

    /// <summary>The array that the parser puts around a single new element has no text of its own.</summary>
    private static IEnumerable<EditableValue> ValuesOf(UpdateOperation operation) => operation.Verb switch
    {
        UpdateVerb.Push or UpdateVerb.AddToSet when operation.Value.IsEdited => operation.Value.Members.Select(element => element.Value),
        UpdateVerb.Set or UpdateVerb.Push or UpdateVerb.AddToSet => [operation.Value],
        _ => [],
    };

    /// <summary>Returns the name of a known operator, or of a misspelt one in the place where an update begins.</summary>
    /// <param name="rest">The JSON after a quote and a <c>$</c>.</param>
    private static string? OperatorAt(ReadOnlySpan<byte> rest, bool isFirstField)
    {
        var length = rest.IndexOfAnyExcept(Letters);
        var isName = length is >= 1 and <= MaxNameLength && rest[length] == '"';
        if (!isName || rest[(length + 1)..].TrimStart(Space) is not [(byte)':', .. var after])
        {
            return null;
        }

        var name = $"${Encoding.ASCII.GetString(rest[..length])}";
        var value = after.TrimStart(Space);
        var isOperator = MistakenPatches.UpdateOperators.Contains(name)
            ? !value.StartsWith("null"u8)
            : isFirstField && value.StartsWith("{"u8) && !DataNames.Contains(name);
        return isOperator ? name : null;
    }
}
