using RestReplicas.Configuration.Loading;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Compares texts as people do, who see no difference between <c>Malmö</c>, <c>malmö</c> and a decomposed <c>Malmö</c>.</summary>
internal static class Spelling
{
    /// <summary>Normalizes a text for comparison: ignores case, accents and surrounding white space.</summary>
    public static string Plain(string text) => FoldedText.Of(text.Trim());

    /// <summary>Whether the texts are equal for <c>$ieq</c>.</summary>
    public static bool DiffersInCase(string one, string other) => ValueKey.Comparer.Equals(WithoutCase(one), WithoutCase(other));

    /// <summary>Whether one letter is wrong, missing or too many, or two neighbours are swapped.</summary>
    public static bool DiffersByOneSlip(string typed, string meant) =>
        Math.Abs(typed.Length - meant.Length) <= 1 && EditDistance.Between(typed, meant) == 1;

    /// <summary>Makes naming styles equal: <c>firstName</c>, <c>first_name</c>, <c>First Name</c>.</summary>
    public static string PlainName(string name) => string.Concat(Plain(name).Where(c => c is not ('_' or '-' or ' ' or '\\')));

    private static byte[] WithoutCase(string text) => CaselessKey.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(text)), Collations.Newest);
}
