namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Makes the reference of the settings from appsettings.json and its comments. SettingsTests compares it with the code.</summary>
internal static partial class SettingsPage
{
    private const string Name = "docs/reference/settings.md";
    private const string RangeStart = "Range: ";
    private const string RarelyChanged = "--- Rarely changed ---";

    public static GeneratedPage Generate()
    {
        var keys = ReadKeys(File.ReadAllBytes(ManualPage.InRepository("appsettings.json")));
        var sections = keys.Where(key => key.Depth == 1).Select(key => $"[{key.Name}](#{MarkdownText.AnchorOf(key.Name)})");
        var text = new MarkdownText();
        text.Add($"The sections are {string.Join(", ", sections)}.");
        var section = "";
        foreach (var key in keys)
        {
            if (key.Depth == 1)
            {
                section = key.Name;
                text.Add($"## {section}");
                text.Add(Describe(key.Comment));
            }
            else if (section != "Logging")
            {
                AddSetting(text, $"{section}:{key.Name}", key);
            }
        }

        return GeneratedPage.Within(Name, text);
    }

    private static void AddSetting(MarkdownText text, string name, Key key)
    {
        Assert.True(key.Comment is not [], $"appsettings.json needs a comment above {name}.");
        var range = key.Comment.Find(line => line.StartsWith(RangeStart, StringComparison.Ordinal));
        text.Add($"### {name}");
        text.Add(Describe(key.Comment.Where(line => line != range)));
        text.Add($"Default: {DescribeDefault(key.Value)}. {range}");
    }

    private static string Describe(IEnumerable<string> comment) => PageName().Replace(string.Join('\n', comment), LinkTo);

    private static string LinkTo(Match name)
    {
        var page = name.Groups["page"].Value;
        var anchor = name.Groups["anchor"].Value;
        var headings = new ManualPage(page).Headings.ToList();
        var title = headings.Find(heading => anchor == $"#{MarkdownText.AnchorOf(heading)}") ?? headings[0];
        return $"[{title}]({MarkdownText.LinkTo(page, Name)}{anchor})";
    }

    private static string DescribeDefault(string value)
    {
        if (value is "null" or "{" or "[")
        {
            return "none";
        }

        return InUnits(value) is { } readable ? $"`{value}` ({readable})" : $"`{value}`";
    }

    /// <summary>Returns a size or a duration as people write it; null for other values.</summary>
    private static string? InUnits(string value)
    {
        if (long.TryParse(value, CultureInfo.InvariantCulture, out var number))
        {
            (long Size, string Unit)[] sizes = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")];
            return number > 1 << 10 ? InLargest(number, sizes) : null;
        }

        (long Size, string Unit)[] times = [(86_400_000, "d"), (60_000, "min"), (1000, "s"), (1, "ms")];
        return TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time) ? InLargest((long)time.TotalMilliseconds, times) : null;
    }

    private static string? InLargest(long amount, (long Size, string Unit)[] units) =>
        units.Where(unit => amount % unit.Size == 0).Select(unit => $"{amount / unit.Size} {unit.Unit}").FirstOrDefault();

    private static List<Key> ReadKeys(byte[] json)
    {
        List<Key> keys = [];
        List<string> comment = [];
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Allow });
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.Comment)
            {
                comment.Add(reader.GetComment().Trim());
                continue;
            }

            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                var name = reader.GetString()!;
                reader.Read();
                var value = Encoding.UTF8.GetString(reader.ValueSpan);
                keys.Add(new(name, reader.CurrentDepth, value, comment.FindAll(line => line != RarelyChanged)));
            }

            comment.Clear();
        }

        return keys;
    }

    [GeneratedRegex(@"\b(?<page>docs/[a-z/-]+\.md)(?<anchor>#[\w-]+)?")]
    private static partial Regex PageName();

    /// <param name="Depth">1 for a section, and 2 for a setting.</param>
    /// <param name="Value">The value's first token, without quotes.</param>
    /// <param name="Comment">The lines of the comment above the key.</param>
    private sealed record Key(string Name, int Depth, string Value, List<string> Comment);
}
