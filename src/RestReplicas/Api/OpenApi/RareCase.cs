namespace RestReplicas.Api.OpenApi;

/// <summary>
/// Details that few users of some routes need. Each is a Markdown file in RareCases/, which Swagger UI and the manual's reference show.
/// </summary>
/// <param name="Routes">The operation ids. The manual has the text under the first one.</param>
/// <param name="Text">Markdown, whose links to the manual begin at the top of the repository: <c>/docs/…</c>.</param>
internal sealed partial record RareCase(string Title, string[] Routes, string Text)
{
    public static IReadOnlyList<RareCase> All { get; } =
    [
        .. typeof(RareCase).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith("RareCases/", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(Read),
    ];

    /// <summary>The text without its links to the manual, which a node does not serve.</summary>
    public string TextWithoutLinks => LinkToManual().Replace(Text, "${text}");

    public static IEnumerable<RareCase> Of(string operationId) => All.Where(rare => rare.Routes.Contains(operationId));

    private static RareCase Read(string resource)
    {
        using var reader = new StreamReader(typeof(RareCase).Assembly.GetManifestResourceStream(resource)!);
        var file = FileForm().Match(reader.ReadToEnd().ReplaceLineEndings("\n"));
        return file.Success
            ? new(file.Groups["title"].Value, file.Groups["routes"].Value.Split(", "), file.Groups["text"].Value.Trim())
            : throw new InvalidOperationException($"{resource} must begin with the lines '<!-- Routes: ID, ID -->' and '# TITLE'.");
    }

    [GeneratedRegex(@"\A<!-- Routes: (?<routes>.+) -->\n# (?<title>.+)\n(?<text>(?s:.*))")]
    private static partial Regex FileForm();

    /// <summary>The link's text may contain one level of brackets, as in <c>tags[]</c>.</summary>
    [GeneratedRegex(@"\[(?<text>(?:[^\[\]]|\[[^\[\]]*\])+)\]\(/[^)]+\)")]
    private static partial Regex LinkToManual();
}
