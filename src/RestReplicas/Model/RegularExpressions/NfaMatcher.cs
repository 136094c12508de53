using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>
/// Searches a text in linear time. Each lookaround takes one pass that marks the positions at which it matches: a lookahead is read
/// backward, so that its matches end at the positions from which they look.
/// </summary>
internal sealed class NfaMatcher(WorkBudget budget) : IDisposable
{
    private const int ScanCost = 40;

    /// <summary>More than clearing a position takes, so that the budget also limits the memory for marks.</summary>
    private const int PositionCost = 20;

    private readonly NfaStepper _stepper = new(budget);
    private PositionFacts[] _marks = [];
    private bool _hasMarks;
    private CodePointSet _word = CodePointSet.Word;

    /// <param name="word">The characters that words consist of, for <c>\b</c>.</param>
    public bool IsMatch(Nfa pattern, (Nfa Body, PositionFacts Fact)[] lookarounds, CodePointSet word, ReadOnlySpan<byte> text)
    {
        _word = word;
        _hasMarks = lookarounds.Length > 0;
        if (_hasMarks)
        {
            if (!budget.Spend((long)text.Length * PositionCost))
            {
                return false;
            }

            Pooled.Reserve(ref _marks, text.Length + 1);
            _marks.AsSpan(0, text.Length + 1).Clear();
        }

        foreach (var (body, fact) in lookarounds)
        {
            Scan(body, text, fact);
        }

        return Scan(pattern, text, PositionFacts.None);
    }

    public void Dispose()
    {
        _stepper.Dispose();
        Pooled.Return(ref _marks);
    }

    /// <summary>Marks each position at which a match ends. Without a mark, it returns true at the first such position.</summary>
    private bool Scan(Nfa nfa, ReadOnlySpan<byte> text, PositionFacts mark)
    {
        var position = nfa.IsBackward ? text.Length : 0;
        budget.Spend(ScanCost);
        _stepper.Reset(nfa);
        _stepper.Active.Add(nfa.Start);
        var wasWord = false;
        while (_stepper.Active.Count > 0 && !budget.IsSpent)
        {
            var before = position;
            var character = Read(nfa, text, ref position);
            var isWord = _word.Contains(character);
            var facts = FactsAt(text, before, isWordBoundary: isWord != wasWord);
            wasWord = isWord;
            if (_stepper.Step(nfa, facts, character))
            {
                if (mark == PositionFacts.None)
                {
                    return true;
                }

                _marks[before] |= mark;
            }

            if (!nfa.IsAnchored && character != NfaStepper.NoCharacter)
            {
                _stepper.Active.Add(nfa.Start);
            }
        }

        return false;
    }

    private static int Read(Nfa nfa, ReadOnlySpan<byte> text, ref int position)
    {
        if (nfa.IsBackward)
        {
            return position == 0 ? NfaStepper.NoCharacter : Utf8Text.ReadBackward(text, ref position);
        }

        return position == text.Length ? NfaStepper.NoCharacter : Utf8Text.ReadForward(text, ref position);
    }

    private PositionFacts FactsAt(ReadOnlySpan<byte> text, int position, bool isWordBoundary)
    {
        var facts = _hasMarks ? _marks[position] : PositionFacts.None;
        facts |= position == 0 ? PositionFacts.Start : PositionFacts.None;
        facts |= position == text.Length ? PositionFacts.End : PositionFacts.None;
        facts |= isWordBoundary ? PositionFacts.WordBoundary : PositionFacts.None;
        return facts;
    }
}
