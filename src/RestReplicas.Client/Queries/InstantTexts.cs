namespace RestReplicas.Client.Queries;

/// <summary>Recognizes the texts that the cluster compares as instants, so that one is equal to other spellings of the same time.</summary>
internal static partial class InstantTexts
{
    private const string Day = "[0-9]{4}-[0-9]{2}-[0-9]{2}";

    private const string WithMinutes = "[Tt][0-9]{2}:[0-9]{2}([Zz]|[-+ ][0-9]{2}:[0-9]{2})";

    private const string WithSeconds = @"[Tt ][0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?([Zz]|[-+ ][0-9]{2}(:?[0-9]{2})?)";

    private const string Zone = @"(\[[^\]]+\])*";

    public static bool IsInstant(string text) => Instant().IsMatch(text);

    /// <summary>The cluster takes a space before the offset of a filter's value for a <c>+</c>.</summary>
    [GeneratedRegex($@"\A{Day}({WithMinutes}|{WithSeconds}){Zone}\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Instant();
}
