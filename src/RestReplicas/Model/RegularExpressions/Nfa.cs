namespace RestReplicas.Model.RegularExpressions;

/// <summary>A nondeterministic automaton, by Thompson's construction. A state is the index of an instruction.</summary>
/// <param name="IsBackward">Whether it reads the text from the end.</param>
/// <param name="IsAnchored">Whether a match can begin only where reading begins.</param>
internal sealed record Nfa(Instruction[] Instructions, CodePointSet[] Sets, int Start, bool IsBackward, bool IsAnchored)
{
    private const int BytesPerInstruction = 3 * sizeof(int);

    public long Bytes => (BytesPerInstruction * Instructions.Length) + Sets.Sum(set => set.Bytes);
}

internal readonly record struct Instruction(Operation Operation, int Next, int Argument);

internal enum Operation
{
    /// <summary>The pattern has matched.</summary>
    Match,

    /// <summary>Reads a character of the set whose index is the argument.</summary>
    Consume,

    /// <summary>Continues with both the next state and the argument.</summary>
    Split,

    /// <summary>Continues if the argument is among the <see cref="PositionFacts"/>.</summary>
    Require,

    /// <summary>Continues if the argument is not among the <see cref="PositionFacts"/>.</summary>
    Forbid,
}
