using System.Text.Unicode;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http.Headers;

/// <summary>The user for whom a program writes. The program asserts it; nothing proves it.</summary>
public static partial class ActorHeader
{
    public const string Name = "Replica-Actor";

    public const int MaxBytes = 128;

    private static readonly string Rule =
        $"{Name} is the name of a user: at most {MaxBytes} bytes of UTF-8 without control characters, percent-encoded as in a URL.";

    /// <summary>Returns the error in the header, or null.</summary>
    /// <param name="actor">The decoded name; null if the header is missing or empty.</param>
    public static Problem? Read(HttpRequest request, out string? actor)
    {
        actor = null;
        var given = request.Headers[Name];
        if (given is [] or [""])
        {
            return null;
        }

        if (given is not [{ Length: <= 3 * MaxBytes } text] || !Encoded().IsMatch(text))
        {
            return Problems.InvalidRequest(Name, Rule);
        }

        // This decoder is made for forms, in which a + is a space.
        var encoded = Encoding.ASCII.GetBytes(text.Replace("+", "%2B", StringComparison.Ordinal));
        var bytes = WebUtility.UrlDecodeToBytes(encoded, 0, encoded.Length);
        var decoded = Encoding.UTF8.GetString(bytes);
        if (bytes.Length > MaxBytes || !Utf8.IsValid(bytes) || decoded.Any(char.IsControl))
        {
            return Problems.InvalidRequest(Name, Rule);
        }

        actor = decoded;
        return null;
    }

    /// <summary>Encodes an author for a header. The name of a key needs no encoding, and neither does the slash after it.</summary>
    public static string EncodeAuthor(string author) =>
        author.Split('/', 2) is [var key, var actor] ? $"{key}/{Uri.EscapeDataString(actor)}" : author;

    [GeneratedRegex(@"^([ -$&-~]|%[0-9A-Fa-f]{2})+\z")]
    private static partial Regex Encoded();
}
