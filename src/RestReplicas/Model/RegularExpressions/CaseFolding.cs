using RestReplicas.Model.Json;
using CodePointRange = (int First, int Last);

namespace RestReplicas.Model.RegularExpressions;

/// <summary>
/// Finds the characters that are equal by Unicode's simple case folding. The table is fixed, so all nodes agree, whatever their runtime.
/// </summary>
internal static class CaseFolding
{
    private const int SearchCost = 60;
    private const int CharacterCost = 100;

    /// <summary>The characters that have another case, in order.</summary>
    private static readonly int[] Cased;

    /// <summary>All cases of each character of <see cref="Cased"/>: two to four.</summary>
    private static readonly int[][] CasesAt;

    static CaseFolding()
    {
        var characters = ReadTable()
            .GroupBy(pair => pair.Lowest, pair => pair.Other)
            .Select(others => (int[])[others.Key, .. others])
            .SelectMany(cases => cases, (cases, character) => (Character: character, Cases: cases))
            .OrderBy(entry => entry.Character)
            .ToList();
        Cased = [.. characters.Select(entry => entry.Character)];
        CasesAt = [.. characters.Select(entry => entry.Cases)];
        Word = new([.. CodePointSet.Word.Ranges, .. FindMissingCases(CodePointSet.Word, new WorkBudget(long.MaxValue))]);
    }

    /// <summary>The characters of <c>\w</c> if case is ignored: also the long s and the Kelvin sign.</summary>
    public static CodePointSet Word { get; }

    /// <summary>Returns the other cases of a set's characters that are not in the set.</summary>
    public static List<CodePointRange> FindMissingCases(CodePointSet set, WorkBudget budget)
    {
        var missing = new List<CodePointRange>();
        foreach (var (first, last) in set.Ranges)
        {
            budget.Spend(SearchCost);
            var found = Array.BinarySearch(Cased, first);
            for (var index = found < 0 ? ~found : found; index < Cased.Length && Cased[index] <= last; index++)
            {
                budget.Spend(CharacterCost);
                foreach (var other in CasesAt[index])
                {
                    if (!set.Contains(other))
                    {
                        missing.Add((other, other));
                    }
                }
            }
        }

        return missing;
    }

    private static IEnumerable<(int Lowest, int Other)> ReadTable()
    {
        foreach (var run in UnicodeTables.Cases.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries))
        {
            var numbers = Array.ConvertAll(run.Split('-', ':'), number => Convert.ToInt32(number, 16));
            var distance = numbers[0] - numbers[^1];
            var step = distance == 1 ? 2 : 1;
            for (var other = numbers[0]; other <= numbers[^2]; other += step)
            {
                yield return (other - distance, other);
            }
        }
    }
}
