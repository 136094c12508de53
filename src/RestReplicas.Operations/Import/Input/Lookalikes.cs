namespace RestReplicas.Operations.Import.Input;

/// <summary>
/// Finds names that look like typed ones, but differ: by non-breaking or invisible spaces, or by accents as separate characters, as in file
/// names of macOS. Such names are stored unchanged.
/// </summary>
internal static partial class Lookalikes
{
    /// <summary>Returns a warning for the user; null if the name has no such characters.</summary>
    public static string? Warning(string name) => Characters().IsMatch(name)
        ? $"'{Show(name)}' has spaces or accents that differ from typed ones, so people who type the name will not find it. "
            + "Retype it in the file."
        : null;

    /// <summary>Makes the name printable, and shows such characters as <c>\u00a0</c>.</summary>
    public static string Show(string name) => Characters().Replace(Printable.Of(name), Printable.Escape);

    [GeneratedRegex(@"[\u00a0\u00ad\u0300-\u036f\u2007\u200b\u202f\ufeff]")]
    private static partial Regex Characters();
}
