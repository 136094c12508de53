namespace RestReplicas.Model.RegularExpressions;

/// <summary>A parsed pattern. Only whether it matches is asked, so groups and lazy quantifiers leave no trace.</summary>
internal abstract record PatternNode
{
    public sealed record Character(CodePointSet Set) : PatternNode;

    public sealed record Sequence(List<PatternNode> Parts) : PatternNode;

    public sealed record Choice(List<PatternNode> Alternatives) : PatternNode;

    /// <param name="Max">Null if there is no limit.</param>
    public sealed record Repetition(PatternNode Body, int Min, int? Max) : PatternNode;

    /// <summary>Consumes nothing, and matches where the fact holds, or where it does not.</summary>
    public sealed record Condition(PositionFacts Fact, bool IsNegated = false) : PatternNode;
}

/// <summary>The assertions that hold at a position of the text. Each lookaround of a pattern has a bit of its own.</summary>
[Flags]
internal enum PositionFacts
{
    None = 0,
    Start = 1,
    End = 2,
    WordBoundary = 4,
    FirstLookaround = 8,
}

/// <param name="Fact">The bit of the positions at which the body matches.</param>
internal sealed record Lookaround(PatternNode Body, PositionFacts Fact, bool IsAhead);
