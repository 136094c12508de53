using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>Builds an automaton from its end: each part is given the state that follows it, and returns its first state.</summary>
internal sealed class NfaBuilder(bool isBackward, WorkBudget budget)
{
    public const string TooManyRepetitions = "It is too large once its repetitions are written out. Use smaller counts, or * and +.";

    private const int MaxInstructions = 100_000;

    /// <summary>More than an instruction takes, so that the budget also limits the memory for automata.</summary>
    private const int InstructionCost = 150;

    private const int NodeCost = 30;

    private readonly List<Instruction> _instructions = [];
    private readonly OrderedDictionary<CodePointSet, int> _sets = [];

    /// <exception cref="FormatException">The automaton is too large.</exception>
    public Nfa Build(PatternNode pattern)
    {
        var start = Emit(pattern, Add(Operation.Match, 0, 0));
        return new([.. _instructions], [.. _sets.Keys], start, isBackward, IsAnchored(pattern));
    }

    private bool IsAnchored(PatternNode node) => node switch
    {
        PatternNode.Condition { IsNegated: false } condition => condition.Fact == (isBackward ? PositionFacts.End : PositionFacts.Start),
        PatternNode.Sequence sequence => sequence.Parts.Exists(IsAnchored),
        PatternNode.Choice choice => choice.Alternatives.TrueForAll(IsAnchored),
        _ => false,
    };

    private int Emit(PatternNode node, int next)
    {
        // Also for parts without instructions, which can be repeated billions of times.
        if (!budget.Spend(NodeCost))
        {
            throw Pattern.TooLarge();
        }

        return node switch
        {
            PatternNode.Character character => Add(Operation.Consume, next, IndexOf(character.Set)),
            PatternNode.Condition condition => Add(condition.IsNegated ? Operation.Forbid : Operation.Require, next, (int)condition.Fact),
            PatternNode.Sequence sequence => EmitSequence(sequence.Parts, next),
            PatternNode.Choice choice => EmitChoice(choice.Alternatives, next),
            PatternNode.Repetition repetition => EmitRepetition(repetition, next),
            _ => throw new UnreachableException(),
        };
    }

    private int EmitSequence(List<PatternNode> parts, int next)
    {
        for (var done = 0; done < parts.Count; done++)
        {
            next = Emit(isBackward ? parts[done] : parts[^(done + 1)], next);
        }

        return next;
    }

    private int EmitChoice(List<PatternNode> alternatives, int next)
    {
        var start = Emit(alternatives[0], next);
        for (var index = 1; index < alternatives.Count; index++)
        {
            start = Add(Operation.Split, start, Emit(alternatives[index], next));
        }

        return start;
    }

    private int EmitRepetition(PatternNode.Repetition repetition, int next)
    {
        var (body, required, max) = repetition;
        var start = next;
        if (max is null)
        {
            var loop = Add(Operation.Split, next, next);
            var again = Emit(body, loop);
            _instructions[loop] = new(Operation.Split, again, next);
            start = required == 0 ? loop : again;
            required--;
        }

        // Each optional copy can skip all the others, so that few states are active at a time.
        for (var copies = repetition.Min; copies < max; copies++)
        {
            start = Add(Operation.Split, Emit(body, start), next);
        }

        for (var copies = 0; copies < required; copies++)
        {
            start = Emit(body, start);
        }

        return start;
    }

    private int IndexOf(CodePointSet set)
    {
        _sets.TryAdd(set, _sets.Count);
        return _sets[set];
    }

    private int Add(Operation operation, int next, int argument)
    {
        if (_instructions.Count == MaxInstructions)
        {
            throw new FormatException(TooManyRepetitions);
        }

        budget.Spend(InstructionCost);
        _instructions.Add(new(operation, next, argument));
        return _instructions.Count - 1;
    }
}
