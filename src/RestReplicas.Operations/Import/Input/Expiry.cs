namespace RestReplicas.Operations.Import.Input;

/// <summary>Reads the expiry times of an export.</summary>
internal static class Expiry
{
    /// <param name="text">Null for a document that never expires.</param>
    /// <returns>False unless the text is a time with an offset. Without one, its time zone would be a guess.</returns>
    public static bool TryRead(string? text, out DateTimeOffset? time)
    {
        time = null;
        if (text is null)
        {
            return true;
        }

        var isInstant = DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var parsed)
            && parsed.Kind == DateTimeKind.Utc
            && text.IndexOf('-', StringComparison.Ordinal) == "yyyy".Length;
        time = isInstant ? new DateTimeOffset(parsed) : null;
        return isInstant;
    }

    public static string Explain(string field, string text) =>
        $"{field}: '{Printable.Of(text)}' is not a time with an offset, such as 2030-01-31T18:00:00Z";
}
