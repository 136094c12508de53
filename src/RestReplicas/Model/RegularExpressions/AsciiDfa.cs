namespace RestReplicas.Model.RegularExpressions;

/// <summary>A deterministic automaton for ASCII texts: one look-up for each character.</summary>
/// <param name="classOf">The class of each character. The pattern does not tell the characters of a class apart.</param>
/// <param name="transitions">For each state a row, with the following state for each class.</param>
internal sealed class AsciiDfa(byte[] classOf, int classCount, ushort[] transitions, bool[] matchesAtEnd)
{
    public const ushort Failed = 0;
    public const ushort Matched = 1;
    public const ushort Initial = 2;

    public long Bytes => classOf.Length + (sizeof(ushort) * transitions.Length) + matchesAtEnd.Length;

    public bool IsMatch(ReadOnlySpan<byte> asciiText)
    {
        int state = Initial;
        for (var position = 0; position < asciiText.Length && state >= Initial; position++)
        {
            state = transitions[(state * classCount) + classOf[asciiText[position]]];
        }

        return matchesAtEnd[state];
    }
}
