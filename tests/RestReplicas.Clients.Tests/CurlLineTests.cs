namespace RestReplicas.Clients.Tests;

/// <summary>curl repeats whatever was answered 504, a POST too, though that may have happened.</summary>
public sealed partial class CurlLineTests
{
    private static readonly string[] Kinds = [".md", ".http", ".sh", ".cs", ".js", ".html", ".cfg", ".template", ".yaml", ".yml"];

    [Fact, Tier(Tier.Full)]
    public async Task Every_curl_command_in_the_project_that_retries_a_write_has_an_Idempotency_Key()
    {
        var wrong = new List<string>();
        foreach (var folder in (string[])["README.md", "docs", "compose", "http", "src"])
        {
            var path = Path.Combine(Programs.Repository, folder);
            foreach (var file in File.Exists(path) ? [path] : Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories).Where(IsText))
            {
                wrong.AddRange(Lines(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken)).Where(MayWriteTwice).Select(line => $"{file}: {line}"));
            }
        }

        Assert.Empty(wrong);
    }

    [Theory]
    [InlineData("curl -L --retry 9", true)]
    [InlineData("curl --retry 9 -X DELETE http://127.0.0.1:8081/v1/books/edda", true)]
    [InlineData("curl --retry 9 \\\n  http://127.0.0.1:8081/v1/books -d '{}'", true)]
    [InlineData("curl --retry 9 \\\n  http://127.0.0.1:8081/v1/books -d '{}' -H 'Idempotency-Key: 1'", false)]
    [InlineData("curl --retry 9 http://127.0.0.1:8081/v1/books", false)]
    [InlineData("curl http://127.0.0.1:8081/v1/books -d '{}'", false)]
    [InlineData("curl --retry 9 -X PUT http://127.0.0.1:8081/cluster/voters/n2", false)]
    public void A_curl_command_with_retries_and_no_idempotency_key_is_flagged_if_it_may_be_a_write(string text, bool twice) =>
        Assert.Equal(twice, Lines(text).Any(MayWriteTwice));

    private static bool IsText(string file) =>
        Kinds.Contains(Path.GetExtension(file)) && !file.Contains($"{Path.DirectorySeparatorChar}obj{Path.DirectorySeparatorChar}", StringComparison.Ordinal);

    /// <summary>With those that a backslash continues.</summary>
    private static string[] Lines(string text) => text.ReplaceLineEndings("\n").Replace("\\\n", " ", StringComparison.Ordinal).Split('\n');

    /// <summary>Who is a voter already stays one.</summary>
    private static bool MayWriteTwice(string line) =>
        RepeatingCurl().IsMatch(line) && !line.Contains("Idempotency-Key", StringComparison.Ordinal) && !line.Contains("/cluster/voters/", StringComparison.Ordinal) && (Sending().IsMatch(line) || !line.Contains("http", StringComparison.Ordinal));

    [GeneratedRegex(@"\bcurl\b.* --retry\b")]
    private static partial Regex RepeatingCurl();

    [GeneratedRegex(@" (-[a-zA-Z]*[dTF]|--data\S*|--json|--form|--upload-file|(-X|--request) ?(?!GET|HEAD)\w+)\b")]
    private static partial Regex Sending();
}
