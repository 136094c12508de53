using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>The subset construction. Its result can grow exponentially, so it gives up early, and the NFA is used instead.</summary>
internal sealed class AsciiDfaBuilder(Nfa nfa, NfaStepper stepper, WorkBudget budget)
{
    private const int MaxStates = 1_000;
    private const int SetupCost = 5_000;
    private const int SetCost = 1_000;
    private const int TransitionCost = 60;
    private const int SubsetMemberCost = 40;

    /// <summary>The NFA's states for each state of the result. The first two stand for its final states.</summary>
    private readonly List<int[]> _subsets = [[], [], [nfa.Start]];

    /// <summary>Without the initial state, which differs from any other by being at the start of the text.</summary>
    private readonly ByteTable<ushort?> _stateOfSubset = new();

    /// <summary>Returns null if the pattern has lookarounds or word boundaries, or the result would be too large.</summary>
    public static AsciiDfa? TryBuild(Nfa nfa, WorkBudget budget)
    {
        if (Array.Exists(nfa.Instructions, LooksAround) || !budget.Spend(SetupCost + (nfa.Sets.Length * SetCost)))
        {
            return null;
        }

        using var stepper = new NfaStepper(budget);
        return new AsciiDfaBuilder(nfa, stepper, budget).TryBuild();
    }

    private static bool LooksAround(Instruction instruction) =>
        instruction.Operation is Operation.Require or Operation.Forbid
        && (PositionFacts)instruction.Argument is not (PositionFacts.Start or PositionFacts.End);

    private AsciiDfa? TryBuild()
    {
        var classes = FindClasses();
        var examples = classes.ConvertAll(members => (int)UInt128.TrailingZeroCount(members));
        var transitions = new List<ushort>(new ushort[AsciiDfa.Initial * classes.Count]);
        List<bool> matchesAtEnd = [false, true];
        for (int state = AsciiDfa.Initial; state < _subsets.Count; state++)
        {
            var facts = state == AsciiDfa.Initial ? PositionFacts.Start : PositionFacts.None;
            matchesAtEnd.Add(Step(state, facts | PositionFacts.End, NfaStepper.NoCharacter));
            foreach (var example in examples)
            {
                transitions.Add(Step(state, facts, example) ? AsciiDfa.Matched : FindOrAddState());
                if (_subsets.Count > MaxStates || !budget.Spend(TransitionCost))
                {
                    return null;
                }
            }
        }

        return new(IndexClasses(classes), classes.Count, [.. transitions], [.. matchesAtEnd]);
    }

    /// <summary>Splits ASCII until each class lies wholly inside or outside of each set. A class has a bit for each character.</summary>
    private List<UInt128> FindClasses()
    {
        List<UInt128> classes = [UInt128.MaxValue];
        foreach (var set in nfa.Sets)
        {
            for (var index = classes.Count - 1; index >= 0; index--)
            {
                var inside = classes[index] & set.AsciiBits;
                if (inside != 0 && inside != classes[index])
                {
                    classes[index] &= ~inside;
                    classes.Add(inside);
                }
            }
        }

        return classes;
    }

    private static byte[] IndexClasses(List<UInt128> classes)
    {
        var classOf = new byte[128];
        for (var index = 0; index < classes.Count; index++)
        {
            for (var members = classes[index]; members != 0; members &= members - 1)
            {
                classOf[(int)UInt128.TrailingZeroCount(members)] = (byte)index;
            }
        }

        return classOf;
    }

    private bool Step(int state, PositionFacts facts, int character)
    {
        stepper.Reset(nfa);
        foreach (var member in _subsets[state])
        {
            stepper.Active.Add(member);
        }

        return stepper.Step(nfa, facts, character);
    }

    /// <summary>Returns the state for the NFA's states that are active now.</summary>
    private ushort FindOrAddState()
    {
        if (!nfa.IsAnchored)
        {
            stepper.Active.Add(nfa.Start);
        }

        if (stepper.Active.Count == 0)
        {
            return AsciiDfa.Failed;
        }

        var subset = stepper.Active.States.ToArray();
        budget.Spend(TransitionCost + (subset.Length * SubsetMemberCost));
        Array.Sort(subset);
        var key = MemoryMarshal.AsBytes(subset.AsSpan());
        if (_stateOfSubset.Find(key) is { } known)
        {
            return known;
        }

        var state = (ushort)_subsets.Count;
        _subsets.Add(subset);
        _stateOfSubset.TryAdd(key, state);
        return state;
    }
}
