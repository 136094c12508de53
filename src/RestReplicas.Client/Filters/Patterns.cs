using RestReplicas.Client.Json;

namespace RestReplicas.Client.Filters;

/// <summary>Writes strings as the cluster's regular expressions, which are JavaScript's.</summary>
internal static class Patterns
{
    /// <summary>The characters of <see cref="char.IsWhiteSpace(char)"/>, which differ from those of <c>\s</c>.</summary>
    public const string WhiteSpace = @"[\t-\r \u0085\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]";

    private const string Special = @"\^$.*+?()[]{}|/";

    /// <summary>The code points from here on have no case.</summary>
    private const int EndOfCasedLetters = 0x20000;

    /// <summary>The letters that are equal in .NET. The option <c>i</c> has more: it takes the Kelvin sign for a K.</summary>
    private static readonly Lazy<ILookup<string, string>> Cases = new(() => Enumerable.Range(0, EndOfCasedLetters)
        .Where(Rune.IsValid)
        .Select(number => new Rune(number))
        .Where(rune => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.OtherLetter or UnicodeCategory.OtherNotAssigned))
        .Select(rune => rune.ToString())
        .GroupBy(letter => letter, StringComparer.OrdinalIgnoreCase)
        .Where(letters => letters.Count() > 1)
        .SelectMany(letters => letters)
        .ToLookup(letter => letter, StringComparer.OrdinalIgnoreCase));

    public static FieldTest Test(string path, string pattern) => new(path, FilterOperator.Regex, JsonText.Quote(pattern));

    /// <summary>Returns a pattern that matches the string, as an ordinal comparison does.</summary>
    public static string Literal(string text, bool ignoresCase) =>
        string.Concat(text.EnumerateRunes().Select(rune => Character(rune.ToString(), ignoresCase)));

    private static string Character(string character, bool ignoresCase)
    {
        if (ignoresCase && Cases.Value.Contains(character))
        {
            return $"[{string.Concat(Cases.Value[character])}]";
        }

        return Special.Contains(character, StringComparison.Ordinal) ? $@"\{character}" : character;
    }
}
