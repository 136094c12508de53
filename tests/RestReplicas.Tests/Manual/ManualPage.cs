using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Extensions.Tables;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace RestReplicas.Tests.Manual;

/// <summary>A fenced block, named as tests/e2e/lib.bash names it.</summary>
/// <param name="Number">Counts the blocks under the heading, from 1.</param>
internal sealed record PageBlock(string Page, string Heading, int Number, string Language)
{
    public override string ToString() => $"{Page}#{Heading} {Number}";
}

/// <summary>A shell block that begins with curl.</summary>
/// <param name="Response">The block that follows it directly; null if the page shows no response.</param>
internal sealed record PageExample(PageBlock Block, string Commands, string? Response);

/// <summary>A Markdown file of the repository, read as GitHub reads it.</summary>
internal sealed partial class ManualPage
{
    private static readonly MarkdownPipeline Pipeline =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).Build();

    private readonly MarkdownDocument _document;

    /// <param name="name">The path from the top of the repository: <c>docs/build/documents.md</c>.</param>
    public ManualPage(string name)
    {
        Name = name;
        Text = File.ReadAllText(InRepository(name));
        _document = Markdown.Parse(Text, Pipeline);
    }

    /// <summary>README.md and all pages under docs.</summary>
    public static IReadOnlyList<ManualPage> All { get; } =
    [
        new("README.md"),
        .. Directory.EnumerateFiles(InRepository("docs"), "*.md", SearchOption.AllDirectories)
            .Select(file => new ManualPage(Path.GetRelativePath(Programs.Repository, file).Replace('\\', '/'))),
    ];

    public string Name { get; }

    public string Text { get; }

    /// <summary>The targets of links and pictures, as they are written.</summary>
    public IEnumerable<string> Links => _document.Descendants<LinkInline>().Select(link => link.Url!);

    public IEnumerable<string> Headings => Under<Block>().Select(found => found.Heading).Distinct();

    public static string InRepository(string path) => Path.Combine(Programs.Repository, path);

    /// <summary>Returns the texts that stand in backticks.</summary>
    public static IEnumerable<string> CodeIn(string markdown) => Code().Matches(markdown).Select(match => match.Groups[1].Value);

    public bool HasAnchor(string anchor) => _document.Descendants<HeadingBlock>().Any(heading => heading.GetAttributes().Id == anchor);

    public IEnumerable<PageBlock> Blocks() => NamedBlocks().Select(found => found.Name);

    public IEnumerable<(PageBlock Name, string Commands)> ShellBlocks() => NamedBlocks()
        .Where(found => found.Name.Language is "sh" or "bash" or "zsh" or "shell")
        .Select(found => (found.Name, found.Code.Lines.ToString()));

    public IEnumerable<PageExample> Examples()
    {
        foreach (var (name, code) in NamedBlocks())
        {
            var commands = code.Lines.ToString();
            if (name.Language == "sh" && commands.StartsWith("curl ", StringComparison.Ordinal))
            {
                var next = code.Parent!.ElementAtOrDefault(code.Parent!.IndexOf(code) + 1);
                var response = next is FencedCodeBlock { Info: not "sh" } shown ? shown.Lines.ToString() : null;
                yield return new PageExample(name, commands, response);
            }
        }
    }

    /// <summary>Returns the cells of each row in the tables under a heading, without the rows that name the columns.</summary>
    public List<string[]> Rows(string heading) =>
    [
        .. Under<TableRow>()
            .Where(found => found.Heading == heading && !found.Block.IsHeader)
            .Select(found => found.Block.Select(Source).ToArray()),
    ];

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();

    private IEnumerable<(PageBlock Name, FencedCodeBlock Code)> NamedBlocks()
    {
        foreach (var section in Under<FencedCodeBlock>().GroupBy(found => found.Heading))
        {
            foreach (var (index, found) in section.Index())
            {
                yield return (new PageBlock(Name, section.Key, index + 1, found.Block.Info ?? ""), found.Block);
            }
        }
    }

    private IEnumerable<(string Heading, T Block)> Under<T>()
        where T : Block
    {
        var heading = "";
        foreach (var block in _document.Descendants<Block>())
        {
            if (block is HeadingBlock)
            {
                heading = Source(block).TrimStart('#', ' ');
            }
            else if (block is T wanted)
            {
                yield return (heading, wanted);
            }
        }
    }

    private string Source(Block block) => block.Span.IsEmpty ? "" : Text.Substring(block.Span.Start, block.Span.Length).Trim();
}
