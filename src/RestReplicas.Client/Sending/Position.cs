namespace RestReplicas.Client.Sending;

/// <summary>A position in the cluster's log, <c>term.index</c>.</summary>
internal sealed record Position(string Text, long Term, long Index)
{
    public static Position? Parse(string text)
    {
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        if (dot > 0
            && long.TryParse(text.AsSpan(0, dot), CultureInfo.InvariantCulture, out var term)
            && long.TryParse(text.AsSpan(dot + 1), CultureInfo.InvariantCulture, out var index))
        {
            return new(text, term, index);
        }

        return null;
    }

    public static bool IsBefore(Position? one, Position? other) =>
        other is not null && (one is null || one.Term < other.Term || (one.Term == other.Term && one.Index < other.Index));
}
