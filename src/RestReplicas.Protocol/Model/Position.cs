namespace RestReplicas.Protocol;

/// <summary>A Raft term (dissertation §3.2): it has at most one leader. Every message carries it as a fencing token.</summary>
public readonly record struct Term(long Value) : IComparable<Term>
{
    public static Term Zero => default;

    public Term Next => new(Value + 1);

    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    public static bool operator <(Term a, Term b) => a.Value < b.Value;

    public static bool operator >(Term a, Term b) => a.Value > b.Value;

    public static bool operator <=(Term a, Term b) => a.Value <= b.Value;

    public static bool operator >=(Term a, Term b) => a.Value >= b.Value;

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>
/// The term and index of a log entry, written <c>term.index</c>: for example <c>7.48213</c>. A committed position always names
/// the same entry, so it is also the version of the document that the entry wrote. Positions are ordered by term, then
/// by index, as Raft compares which of two logs is more up to date.
/// </summary>
public readonly record struct Position(Term Term, long Index) : IComparable<Position>
{
    /// <summary>The position before the first entry.</summary>
    public static Position Zero => default;

    public int CompareTo(Position other) =>
        Term == other.Term ? Index.CompareTo(other.Index) : Term.CompareTo(other.Term);

    public static bool operator <(Position a, Position b) => a.CompareTo(b) < 0;

    public static bool operator >(Position a, Position b) => a.CompareTo(b) > 0;

    public static bool operator <=(Position a, Position b) => a.CompareTo(b) <= 0;

    public static bool operator >=(Position a, Position b) => a.CompareTo(b) >= 0;

    /// <summary>
    /// Accepts only the format of <see cref="ToString"/>: no sign, no white space, no leading zeros. Terms and indexes start at 1;
    /// the only position with a 0 is <c>0.0</c>.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<char> text, out Position position)
    {
        position = default;
        var dot = text.IndexOf('.');
        if (dot < 0 || !TryNumber(text[..dot], out var term) || !TryNumber(text[(dot + 1)..], out var index) || (term == 0) != (index == 0))
        {
            return false;
        }

        position = new(new(term), index);
        return true;
    }

    /// <exception cref="FormatException"><see cref="TryParse"/> refuses the text.</exception>
    public static Position Parse(string text) =>
        TryParse(text, out var position) ? position : throw new FormatException($"'{text}' is not a position.");

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Term.Value}.{Index}");

    private static bool TryNumber(ReadOnlySpan<char> text, out long value) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value)
        && (text.Length == 1 || text[0] != '0')
        && text[^1] != '\0'; // long.TryParse ignores trailing NUL characters
}
