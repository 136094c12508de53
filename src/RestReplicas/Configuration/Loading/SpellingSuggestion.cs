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
            .Select(name => (Name: name, Distance: EditDistance.Between(written.ToUpperInvariant(), name.ToUpperInvariant())))
            .DefaultIfEmpty()
            .MinBy(guess => guess.Distance);
        return nearest.Name is not null && nearest.Distance <= Math.Min(MaxDistance, written.Length / 2)
            ? string.Format(CultureInfo.InvariantCulture, hint, nearest.Name)
            : "";
    }
}
