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

    /// <summary>Returns an operator among the fields of the value itself; null if there is none, or the value is not an object.</summary>
    /// <param name="json">Valid JSON.</param>
    public static string? FindAtTop(ReadOnlySpan<byte> json)
    {
        if (!MayBeIn(json))
        {
            return null;
        }

        var reader = new Utf8JsonReader(json, ValueKey.Deep);
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 } && Names.Contains(reader.GetString()))
            {
                return reader.GetString();
            }
        }

        return null;
    }
}
