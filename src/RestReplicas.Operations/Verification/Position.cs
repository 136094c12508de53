namespace RestReplicas.Operations.Verification;

/// <summary>A log position as in responses: <c>term.index</c>. Committed positions are ordered by index alone.</summary>
internal readonly record struct Position(long Term, long Index)
{
    public static Position Parse(string text) =>
        Client.Sending.Position.Parse(text) is { } parsed
            ? new(parsed.Term, parsed.Index)
            : throw new FormatException($"'{text}' is not a position.");

    public override string ToString() => $"{Term}.{Index}";
}
