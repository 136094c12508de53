namespace RestReplicas.Tests.Manual;

/// <summary>The manual describes today's product. What differs in earlier releases is on one page.</summary>
public sealed partial class ReleaseNameTests
{
    private const string Notes = "docs/reference/upgrade-notes.md";

    [Fact]
    public void Only_the_upgrade_notes_name_a_release_or_a_level()
    {
        var forUsers = ManualPage.All.Where(page => !page.Name.StartsWith("docs/contribute/", StringComparison.Ordinal));
        var naming = forUsers.Where(page => ReleaseOrLevel().IsMatch(page.Text)).Select(page => page.Name);

        Assert.Equal([Notes], naming);
    }

    [GeneratedRegex(@"(?<![\d.])1\.0\.\d{3,}|\b[Ll]evels? \d")]
    private static partial Regex ReleaseOrLevel();
}
