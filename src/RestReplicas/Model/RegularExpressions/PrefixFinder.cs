namespace RestReplicas.Model.RegularExpressions;

/// <summary>Finds characters with which every text that matches a pattern begins. It may find fewer than there are.</summary>
internal sealed class PrefixFinder
{
    private readonly StringBuilder _prefix = new();
    private bool _isAnchored;

    public static byte[] Find(PatternNode pattern)
    {
        var finder = new PrefixFinder();
        finder.Append(pattern);
        return Encoding.UTF8.GetBytes(finder._prefix.ToString());
    }

    /// <summary>Returns whether the prefix has all that the node matches, so that the next node can continue it.</summary>
    private bool Append(PatternNode node)
    {
        switch (node)
        {
            case PatternNode.Condition condition:
                _isAnchored |= condition is { Fact: PositionFacts.Start, IsNegated: false };
                return true;
            case PatternNode.Character { Set.Ranges: [var (first, last)] } when _isAnchored && first == last && Rune.IsValid(first):
                _prefix.Append(char.ConvertFromUtf32(first));
                return true;
            case PatternNode.Sequence sequence:
                return sequence.Parts.TrueForAll(Append);
            case PatternNode.Repetition { Min: > 0 } repetition:
                return Append(repetition.Body) && repetition.Max == 1;
            default:
                return false;
        }
    }
}
