namespace RestReplicas.Tests.Manual;

public sealed partial class LinkTests
{
    private const string Contents = "docs/README.md";

    private static readonly string[] Specification =
        ["src/RestReplicas.Protocol/PROTOCOL.md", "src/RestReplicas.Protocol/GUARANTEES.md"];

    private static IEnumerable<ManualPage> Chapters => ManualPage.All.Where(page => page.Name is not ("README.md" or Contents));

    [Fact, Tier(Tier.Full)]
    public void Every_relative_link_in_the_docs_points_to_an_existing_file_and_anchor()
    {
        var pages = ManualPage.All.Concat(Specification.Select(name => new ManualPage(name)));
        var links = pages.SelectMany(page => page.Links.Where(IsLocal).Select(link => (Page: page.Name, Link: link))).ToList();
        var broken = links.Where(found => !Leads(found.Page, found.Link)).ToList();

        Assert.Contains(("README.md", "docs/start/concepts.md#glossary"), links);
        Assert.True(broken.Count == 0, $"These links lead nowhere:\n{string.Join('\n', broken)}");
    }

    [Theory]
    [InlineData("../build/documents.md#batches", true)]
    [InlineData("#glossary", true)]
    [InlineData("../../http", true)]
    [InlineData("../build/documents.md#glossary", false)]
    [InlineData("#batches", false)]
    [InlineData("no-such-page.md", false)]
    public void The_link_check_resolves_a_link_relative_to_its_page(string link, bool leads) =>
        Assert.Equal(leads, Leads("docs/start/concepts.md", link));

    [Fact]
    public void The_table_of_contents_links_to_every_page()
    {
        var linked = new ManualPage(Contents).Links.Select(link => $"docs/{link}");
        var routes = new ManualPage("docs/reference/routes.md").Links.Select(link => $"docs/reference/{link.Split('#')[0]}");
        Assert.Empty(Chapters.Select(page => page.Name).Except(linked).Except(routes));
    }

    [Fact]
    public void Every_page_is_named_as_its_title() => Assert.All(Chapters, page =>
    {
        var title = page.Text[2..page.Text.IndexOf('\n', StringComparison.Ordinal)];
        var name = title.Replace(".NET", "dotnet", StringComparison.Ordinal).Replace(' ', '-');
        Assert.Equal($"{name}.md", Path.GetFileName(page.Name), ignoreCase: true);
    });

    [Fact]
    public void Docs_pages_mentioned_in_source_and_configuration_files_exist()
    {
        var files = Directory.EnumerateFiles(ManualPage.InRepository("src"), "*.cs", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(ManualPage.InRepository("compose"), "*"))
            .Append(ManualPage.InRepository("appsettings.json"));
        var named = files.SelectMany(file => PageName().Matches(File.ReadAllText(file))).Select(match => match.Value).ToHashSet();

        Assert.Contains("docs/operate/troubleshooting.md", named);
        Assert.Empty(named.Except(ManualPage.All.Select(page => page.Name)));
    }

    private static bool IsLocal(string link) => !link.Contains("://", StringComparison.Ordinal);

    private static bool Leads(string page, string link)
    {
        var parts = link.Split('#');
        var target = parts[0] == "" ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        if (!Path.Exists(ManualPage.InRepository(target)))
        {
            return false;
        }

        return parts.Length == 1 || new ManualPage(target).HasAnchor(parts[1]);
    }

    [GeneratedRegex(@"\bdocs/[a-z/-]+\.md")]
    private static partial Regex PageName();
}
