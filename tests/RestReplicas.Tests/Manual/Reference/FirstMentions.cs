namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Remembers where each row of a table stands first, so that later tables link to it, and do not repeat it.</summary>
internal sealed class FirstMentions
{
    /// <summary>A shorter meaning is repeated, because its link would be no shorter.</summary>
    private const int MinSharedLength = 45;

    private readonly Dictionary<string, (string Page, string Heading)> _places = [];

    /// <summary>Returns a link to the first section with this text; null if that is the given section.</summary>
    public string? LinkToEarlier(string text, string page, string heading)
    {
        var first = _places.TryAdd(text, (page, heading)) ? (Page: page, Heading: heading) : _places[text];
        var file = first.Page == page ? "" : MarkdownText.LinkTo(first.Page, page);
        return first == (page, heading) ? null : $"[`{first.Heading}`]({file}#{MarkdownText.AnchorOf(first.Heading)})";
    }

    /// <summary>Adds a table with the new rows, and a sentence that names the others.</summary>
    /// <param name="kind">What the rows are, in the plural.</param>
    public void AddTable(MarkdownText text, string kind, string[] columns, IEnumerable<string[]> rows, string page, string heading)
    {
        var byPlace = rows.ToLookup(
            row => row[^1].Length < MinSharedLength ? null : LinkToEarlier($"{kind}|{string.Join('|', row)}", page, heading));
        text.AddTable(columns, byPlace[null]);
        var shared = byPlace.Where(place => place.Key is not null).Select(place => $"{NamesOf(place)}, as in {place.Key}").ToList();
        text.Add(shared is [] ? null : $"{(byPlace[null].Any() ? $"More {kind}" : char.ToUpperInvariant(kind[0]) + kind[1..])}: "
            + $"{string.Join("; ", shared)}.");
    }

    private static string NamesOf(IEnumerable<string[]> rows) => string.Join(", ", rows.Select(row => row[0]));
}
