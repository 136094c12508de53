using RestReplicas.Model.Json;

namespace RestReplicas.Api.Patches;

/// <summary>The names of our update operators and of MongoDB's others. Other names with $, such as <c>$type</c>, are data.</summary>
internal static class UpdateOperators
{
    public static readonly string[] Names =
    [
        "$set", "$unset", "$inc", "$mul", "$min", "$max", "$rename", "$currentDate", "$setOnInsert", "$push", "$pop", "$pull", "$pullAll",
        "$addToSet", "$bit", "$fill", "$require", "$initial",
    ];

    /// <summary>False if no name in the JSON begins with $.</summary>
    public static bool MayBeIn(ReadOnlySpan<byte> json) => json.IndexOf("\"$"u8) >= 0 || json.IndexOf(@"\u0024"u8) >= 0;

    /// <summary>Returns an operator among the fields of the document itself; null if there is none.</summary>
    /// <param name="document">A valid JSON object.</param>
    public static string? FindAtTop(ReadOnlyMemory<byte> document)
    {
        if (!MayBeIn(document.Span))
        {
            return null;
        }

        using var top = JsonTree.ParseTop(document);
        foreach (var name in top.ChildrenOf(JsonTree.Root))
        {
            if (top.TextOf(name) is [(byte)'$', ..] && Names.Contains(top.StringOf(name)))
            {
                return top.StringOf(name);
            }
        }

        return null;
    }
}
