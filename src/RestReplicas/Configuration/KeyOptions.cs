using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>
/// An entry of <c>Access:Keys</c> or of the file <c>Access:KeysFile</c>, under the key's name. A list is one comma-separated value, so that
/// a later configuration source replaces the whole list.
/// </summary>
public sealed record KeyOptions
{
    public const int MaxNameLength = 64;

    /// <summary>Only lower case, because configuration keys ignore case, and a name must be the same on every node.</summary>
    public const string NameRule = "a letter or digit, then letters, digits, '_' or '-', all lower case; at most 64";

    /// <summary>The pattern that stands for every collection.</summary>
    public const string AllCollections = "*";

    private const string Scope = "(read|write|monitor|admin)";
    private const string Collection = @"([A-Za-z][A-Za-z0-9_-]*)?\*?";

    /// <summary>The SHA-256 of the key in hexadecimal. <c>key create</c> prints it.</summary>
    [Required]
    [RegularExpression("^[0-9A-Fa-f]{64}$")]
    public string? Hash { get; init; }

    /// <summary>The hash of a second key that is valid too, while clients change from one to the other. Empty: none.</summary>
    [RegularExpression("^[0-9A-Fa-f]{64}$")]
    public string? PreviousHash { get; init => field = value is "" ? null : value; }

    /// <summary>The key's scopes: <c>read,write</c>.</summary>
    [Required]
    [RegularExpression($"^{Scope}(, ?{Scope})*$")]
    public string? Scopes { get; init; }

    /// <summary>
    /// The key's collections: <c>orders,shop-*</c>; default: all. Null if the setting is empty: the key can then use none.
    /// </summary>
    [RegularExpression($"^{Collection}(, ?{Collection})*$")]
    public string? Collections { get; init => field = Split(value).Length == 0 ? null : value; } = AllCollections;

    /// <summary>Returns the different hashes of the entry in lower case, that of the present key first.</summary>
    public IEnumerable<string> Hashes() => new[] { Hash, PreviousHash }.OfType<string>().Select(hash => hash.ToLowerInvariant()).Distinct();

    /// <summary>
    /// Finds the errors that validation attributes cannot express. An administrator's key must be for all collections, because a backup
    /// contains them.
    /// </summary>
    public static IEnumerable<string> FindErrors(IReadOnlyDictionary<string, KeyOptions> keys) =>
    [
        .. keys.Keys.Where(name => !IsName(name)).Select(name => $"{name} is not a key's name: {NameRule}."),
        .. keys.Where(key => !Split(key.Value.Collections).Contains(AllCollections) && Split(key.Value.Scopes).Contains("admin"))
            .Select(key => $"{key.Key}:Collections cannot be combined with the scope admin, whose backups contain all collections."),
    ];

    /// <summary>
    /// A sentence for each key with an empty list of collections. That is probably a mistake, such as a variable that is not set.
    /// </summary>
    public static IEnumerable<string> FindWithoutCollections(IReadOnlyDictionary<string, KeyOptions> keys) =>
        keys.Where(key => key.Value.Collections is null)
            .Select(key => $"{key.Key}:Collections names no collection: name those that the key may use, or write '*' for all.");

    public static bool IsName(string text) =>
        text.Length is >= 1 and <= MaxNameLength
        && char.IsAsciiLetterOrDigit(text[0])
        && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '_' or '-');

    public static string[] Split(string? list) =>
        (list ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
