namespace RestReplicas.Operations.ClusterFolders;

/// <summary>An embedded file of <c>compose/</c>, which is adapted to one cluster.</summary>
internal sealed record ComposeTemplate(string Text)
{
    /// <summary>Leaves out the opening comment, which explains how to use the file in <c>compose/</c>.</summary>
    public static ComposeTemplate Load(string name)
    {
        using var reader = new StreamReader(typeof(ComposeTemplate).Assembly.GetManifestResourceStream(name)!);
        var lines = reader.ReadToEnd().ReplaceLineEndings("\n").Split('\n');
        return new ComposeTemplate(string.Join('\n', lines.SkipWhile(line => line.StartsWith('#'))));
    }

    public ComposeTemplate Replace(string text, string replacement) => ReplaceMatches(Regex.Escape(text), _ => replacement);

    /// <exception cref="InvalidOperationException">Nothing matches, so the file no longer fits the code that adapts it.</exception>
    public ComposeTemplate ReplaceMatches(string pattern, Func<string, string> replace)
    {
        var regex = new Regex(pattern, RegexOptions.Multiline);
        return regex.IsMatch(Text)
            ? new ComposeTemplate(regex.Replace(Text, match => replace(match.Value)))
            : throw new InvalidOperationException($"A file of compose/ does not contain {pattern}.");
    }

    /// <summary>Replaces the lines for the template's nodes by a line for each of these nodes.</summary>
    /// <param name="adapt">Gets the line of the template's first node, and a node's name.</param>
    public ComposeTemplate ForNodes(IEnumerable<string> names, Func<string, string, string> adapt) =>
        ReplaceMatches(@"^.*\$\{RESTREPLICAS_N[2-9].*\n", _ => "")
            .ReplaceMatches(@"^.*\$\{RESTREPLICAS_N1.*\n", line => string.Concat(names.Select(name => adapt(line, name))));
}
