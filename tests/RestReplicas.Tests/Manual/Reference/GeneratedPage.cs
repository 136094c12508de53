namespace RestReplicas.Tests.Manual.Reference;

/// <summary>A page of the manual as it should be.</summary>
/// <param name="Name">The path from the top of the repository.</param>
internal sealed record GeneratedPage(string Name, string Text)
{
    private const string Begin = "<!-- Generated from here on. Do not edit: see docs/contribute/development.md, Generated pages. -->";
    private const string End = "<!-- End of the generated part. -->";

    public bool IsStale => !File.Exists(FullName) || File.ReadAllText(FullName) != Text;

    private string FullName => ManualPage.InRepository(Name);

    /// <summary>Returns a page that has nothing but a title and generated text.</summary>
    public static GeneratedPage Whole(string name, string title, MarkdownText text) => new(name, $"# {title}\n\n{Begin}\n\n{text}");

    /// <summary>Returns an existing page, with new text between its two marks.</summary>
    public static GeneratedPage Within(string name, MarkdownText text)
    {
        var parts = File.ReadAllText(ManualPage.InRepository(name)).Split([Begin, End], StringSplitOptions.None);
        Assert.True(parts.Length == 3, $"{name} must have each of these lines once:\n{Begin}\n{End}");
        return new(name, $"{parts[0]}{Begin}\n\n{text}\n{End}{parts[2]}");
    }

    public void Write()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(FullName)!);
        File.WriteAllText(FullName, Text);
    }
}
