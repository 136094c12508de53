using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Operations.Import.Input;

/// <summary>
/// Converts any text to an id. A valid id stays as it is. In any other, a special character is written as its UTF-8 bytes: <c>A/7</c>
/// becomes <c>A~2F7</c>. The escapes must never change, because a repeated import would store its records a second time.
/// </summary>
internal static class DocumentId
{
    private const int MaxLength = 128;

    private static readonly SearchValues<char> Unescaped =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._");

    /// <param name="document">The document, still with the text of the input as its id.</param>
    /// <param name="member">The member that has the ids, as named by the user; null if documents need no id.</param>
    /// <param name="raw">The text of the input.</param>
    public static InputEntry Assign(InputEntry.Document document, string? member, ReadOnlySpan<byte> raw)
    {
        if (document.Id is not { Length: > 0 } given)
        {
            return member is null
                ? document with { Id = null }
                : new InputEntry.Broken(document.Line, $"there is no id in {Printable.Of(member)}", raw.ToArray());
        }

        var id = IsValid(given) ? given : Escape(given);
        return id.Length <= MaxLength
            ? document with { Id = id, GivenId = given }
            : new InputEntry.Broken(document.Line, $"the id '{Printable.Of(given)}' is too long", raw.ToArray());
    }

    public static bool IsValid(string text) => NameRules.CheckId(text) is null;

    public static string Escape(string text)
    {
        if (text is not (['_', ..] or "." or "..") && !text.AsSpan().ContainsAnyExcept(Unescaped))
        {
            return text;
        }

        // Escaped as in URLs, but with ~ instead of %. An escaped id does not begin with '.' or '_'.
        var id = Uri.EscapeDataString(text).Replace("~", "~7E", StringComparison.Ordinal).Replace('%', '~');
        return id[0] is '_' or '.' ? $"~{(int)id[0]:X2}{id[1..]}" : id;
    }
}
