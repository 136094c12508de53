using RestReplicas.Api.Http;
using RestReplicas.CommandLine;

namespace RestReplicas.Local.Import.Input;

/// <summary>
/// Converts any text to an id. A character that ids cannot have is written as its UTF-8 bytes: <c>A/7</c> becomes <c>A~2F7</c>.
/// </summary>
internal static class DocumentId
{
    /// <param name="document">The document, still with the text of the input as its id.</param>
    /// <param name="isExport">Whether that text is an id already.</param>
    /// <param name="member">The member that has the ids, as named by the user; null if documents need no id.</param>
    /// <param name="raw">The text of the input.</param>
    public static InputEntry Assign(InputEntry.Document document, bool isExport, string? member, ReadOnlySpan<byte> raw)
    {
        if (string.IsNullOrEmpty(document.Id))
        {
            return member is null
                ? document with { Id = null }
                : new InputEntry.Broken(document.Line, $"there is no id in {Printable.Of(member)}", raw.ToArray());
        }

        var id = isExport && NameRules.CheckId(document.Id) is null ? document.Id : Encode(document.Id);
        return NameRules.CheckId(id) is null
            ? document with { Id = id }
            : new InputEntry.Broken(document.Line, $"the id '{Printable.Of(document.Id)}' is too long", raw.ToArray());
    }

    private static string Encode(string text)
    {
        if (text[0] != '_' && !text.Contains('~', StringComparison.Ordinal) && NameRules.CheckId(text) is null)
        {
            return text;
        }

        // Escaped as in URLs, but with ~ instead of %. Ids cannot begin with '.' or '_'.
        var id = Uri.EscapeDataString(text).Replace("~", "~7E", StringComparison.Ordinal).Replace('%', '~');
        return id[0] is '_' or '.' ? $"~{(int)id[0]:X2}{id[1..]}" : id;
    }
}
