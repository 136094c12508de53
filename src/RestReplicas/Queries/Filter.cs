namespace RestReplicas.Queries;

/// <summary>A condition on the value at a path.</summary>
/// <param name="Ranges">The value must be in one of these ranges; in none of them if <paramref name="Negated"/>.</param>
public sealed partial record Filter(MemberPath Path, IReadOnlyList<KeyRange> Ranges, bool Negated = false)
{
    public const string Operators = "eq, ne, gt, gte, lt, lte, in, prefix, contains, like, exists";

    /// <summary>
    /// For <c>contains</c>, the substring that a text must have; otherwise null. It is not checked for exact matches of array members.
    /// </summary>
    public byte[]? Part { get; init; }

    /// <summary>
    /// The folded text that the folded value must contain (<see cref="FoldedText"/>); null if there is no such condition.
    /// </summary>
    public string? Like { get; init; }

    /// <summary>An alternative: a document matches if it meets either condition.</summary>
    public Filter? Or { get; init; }

    /// <summary>
    /// Whether times are compared as instants (<see cref="InstantKey"/>) instead of as texts. True if a bound is an instant.
    /// </summary>
    public bool ComparesInstants { get; init; }

    /// <summary>Whether the value must be one of those in <see cref="Ranges"/>.</summary>
    public bool IsOneOf => !Negated && Part is null && Or is null && Ranges.All(range => range.IsPoint);

    /// <summary>Whether documents without a member at the path match.</summary>
    public bool HoldsWithoutMember => (Path.Names.Count > 0 || Path.Equals(MemberPath.UpdatedBy)) && IsTrue(new("", default, 0, "{}"u8));

    /// <summary>
    /// Returns the same filter for a state of <see cref="Protocol.ClusterLevel.Instants"/> or above, which compares times as instants.
    /// </summary>
    public Filter WithInstants()
    {
        var ranges = Path.Names.Count == 0 ? Ranges : [.. Ranges.Select(range => range.WithInstants())];
        return this with { Ranges = ranges, ComparesInstants = !ranges.SequenceEqual(Ranges), Or = Or?.WithInstants() };
    }

    public bool Uses(MemberPath path) => Path.Equals(path) || Or?.Uses(path) == true;

    public bool Holds(in ListedDocument document) => IsTrue(document) || Or?.Holds(document) == true;

    private bool IsTrue(in ListedDocument document)
    {
        if (!Path.IsEach)
        {
            return IsIn(document.KeyAt(Path)) != Negated;
        }

        foreach (var key in document.KeysAt(Path))
        {
            if (IsIn(key))
            {
                return !Negated;
            }
        }

        return Negated;
    }

    private bool IsIn(byte[] key)
    {
        var compared = ComparesInstants ? InstantKey.Of(key) : key;
        foreach (var range in Ranges)
        {
            if (range.Contains(compared) && (Part is null || range.IsPoint || ValueKey.TextOf(key).IndexOf(Part) >= 0)
                && (Like is null || FoldedText.Of(Encoding.UTF8.GetString(ValueKey.TextOf(key))).Contains(Like, StringComparison.Ordinal)))
            {
                return true;
            }
        }

        return false;
    }
}
