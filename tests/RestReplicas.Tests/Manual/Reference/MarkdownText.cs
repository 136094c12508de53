namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Builds Markdown from blocks, with an empty line between them.</summary>
internal sealed partial class MarkdownText
{
    private readonly List<string> _blocks = [];

    /// <summary>Returns the anchor that GitHub gives to a heading.</summary>
    public static string AnchorOf(string heading) => NotInAnchor().Replace(heading.ToLowerInvariant(), "").Replace(' ', '-');

    /// <summary>Returns plain text as Markdown that shows it unchanged.</summary>
    public static string Escape(string text) => Markup().Replace(text, @"\$0");

    /// <summary>Returns the target of a link from a page to a file. Both are paths from the top of the repository.</summary>
    public static string LinkTo(string file, string page) => Path.GetRelativePath(Path.GetDirectoryName(page)!, file).Replace('\\', '/');

    /// <summary>Adds a block as it is, unless it is empty.</summary>
    public void Add(string? block)
    {
        if (!string.IsNullOrWhiteSpace(block))
        {
            _blocks.Add(block.ReplaceLineEndings("\n").Trim());
        }
    }

    public void AddCode(string language, string code) => Add($"```{language}\n{code.TrimEnd()}\n```");

    public void AddList(IEnumerable<string> items) => Add(string.Join('\n', items.Select(item => $"- {item}")));

    /// <summary>Adds a table, unless it has no rows.</summary>
    public void AddTable(string[] columns, IEnumerable<string[]> rows)
    {
        List<string[]> lines = [columns, Array.ConvertAll(columns, _ => "---"), .. rows];
        if (lines.Count > 2)
        {
            Add(string.Join('\n', lines.Select(cells => $"| {string.Join(" | ", cells.Select(InCell))} |")));
        }
    }

    public override string ToString() => string.Join("\n\n", _blocks) + "\n";

    private static string InCell(string text) => Spaces().Replace(text, " ").Replace("|", @"\|", StringComparison.Ordinal);

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"[<*`\\]|\b_")]
    private static partial Regex Markup();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
