namespace RestReplicas.Configuration.Loading;

/// <summary>Counts typing errors: wrong, missing or extra letters, and swapped neighbours (optimal string alignment).</summary>
internal static class EditDistance
{
    /// <summary>Takes time and memory in proportion to the product of the lengths, so callers compare the lengths first.</summary>
    public static int Between(string typed, string meant)
    {
        var errors = new int[typed.Length + 1, meant.Length + 1];
        for (var i = 0; i <= typed.Length; i++)
        {
            for (var j = 0; j <= meant.Length; j++)
            {
                errors[i, j] = i == 0 || j == 0 ? i + j : OfPrefixes(i, j);
            }
        }

        return errors[typed.Length, meant.Length];

        int OfPrefixes(int i, int j)
        {
            var withWrongLetter = errors[i - 1, j - 1] + (typed[i - 1] == meant[j - 1] ? 0 : 1);
            var fewest = Math.Min(withWrongLetter, Math.Min(errors[i - 1, j], errors[i, j - 1]) + 1);
            var isSwap = i > 1 && j > 1 && typed[i - 1] == meant[j - 2] && typed[i - 2] == meant[j - 1];
            return isSwap ? Math.Min(fewest, errors[i - 2, j - 2] + 1) : fewest;
        }
    }
}
