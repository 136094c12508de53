namespace RestReplicas.Configuration.Loading;

/// <summary>Suggests the correct name for a misspelled one.</summary>
public static class SpellingSuggestion
{
    private const int MaxDistance = 2;

    /// <summary>Returns an empty text if no known name is similar.</summary>
    /// <param name="hint">The text to return, with <c>{0}</c> for the suggested name.</param>
    public static string Suggest(string written, IEnumerable<string> known, string hint)
    {
        var nearest = known
            .Where(name => Math.Abs(name.Length - written.Length) <= MaxDistance)
            .Select(name => (Name: name, Distance: Distance(written, name)))
            .DefaultIfEmpty()
            .MinBy(guess => guess.Distance);
        return nearest.Name is not null && nearest.Distance <= Math.Min(MaxDistance, written.Length / 2)
            ? string.Format(CultureInfo.InvariantCulture, hint, nearest.Name)
            : "";
    }

    /// <summary>The Levenshtein distance, ignoring case.</summary>
    private static int Distance(string a, string b)
    {
        var above = Enumerable.Range(0, b.Length + 1).ToArray();
        for (var i = 1; i <= a.Length; i++)
        {
            var row = new int[b.Length + 1];
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var wrong = char.ToUpperInvariant(a[i - 1]) == char.ToUpperInvariant(b[j - 1]) ? 0 : 1;
                row[j] = Math.Min(Math.Min(row[j - 1], above[j]) + 1, above[j - 1] + wrong);
            }

            above = row;
        }

        return above[^1];
    }
}
