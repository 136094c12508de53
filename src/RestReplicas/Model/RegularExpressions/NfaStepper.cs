using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>Follows all paths through an automaton together, so that a character costs at most one visit of each state.</summary>
internal sealed class NfaStepper(WorkBudget budget) : IDisposable
{
    /// <summary>The character behind the end of the text. No set contains it.</summary>
    public const int NoCharacter = -1;

    private const int StepCost = 20;
    private const int StateCost = 10;
    private const int RangeSearchCost = 35;

    private StateSet _following = new();

    public StateSet Active { get; private set; } = new();

    /// <summary>Makes room for an automaton, and leaves no state active.</summary>
    public void Reset(Nfa nfa)
    {
        Active.Reserve(nfa.Instructions.Length);
        _following.Reserve(nfa.Instructions.Length);
        Active.Clear();
    }

    /// <summary>Reads a character, and returns whether a match ended before it.</summary>
    /// <param name="facts">The assertions that hold before the character is read.</param>
    public bool Step(Nfa nfa, PositionFacts facts, int character)
    {
        var active = Active;
        var following = _following;
        var hasMatched = false;
        var tests = 0L;
        following.Clear();
        for (var index = 0; index < active.Count; index++)
        {
            var (operation, next, argument) = nfa.Instructions[active[index]];
            switch (operation)
            {
                case Operation.Consume:
                    tests++;
                    if (nfa.Sets[argument].Contains(character))
                    {
                        following.Add(next);
                    }

                    break;
                case Operation.Split:
                    active.Add(next);
                    active.Add(argument);
                    break;
                case Operation.Require when ((int)facts & argument) != 0:
                case Operation.Forbid when ((int)facts & argument) == 0:
                    active.Add(next);
                    break;
                case Operation.Match:
                    hasMatched = true;
                    break;
            }
        }

        budget.Spend(StepCost + ((long)active.Count * StateCost) + (character is >= 0 and < 128 ? 0 : tests * RangeSearchCost));
        Active = following;
        _following = active;
        return hasMatched;
    }

    public void Dispose()
    {
        Active.Dispose();
        _following.Dispose();
    }
}
