namespace RestReplicas.Clients.Tests;

/// <summary>The files in http/: what httpyac makes of them on a real cluster, and that other editors can run them too.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed partial class HttpFileTests(ServedCluster cluster)
{
    private static readonly string Http = Path.Combine(Programs.Repository, "http");

    public static TheoryData<string> Files =>
        [.. Directory.EnumerateFiles(Http, "*.http").Select(f => Path.GetFileName(f)!).Order(StringComparer.Ordinal)];

    [Fact]
    public Task Every_request_in_the_http_files_gets_its_expected_status_code() =>
        Succeed(cluster, "none", [.. Directory.EnumerateFiles(Http, "*.http").Select(f => Path.GetFileName(f)!)]);

    internal static async Task Succeed(ServedCluster cluster, string key, params string[] files)
    {
        var (folder, requests) = (Directory.CreateDirectory(Path.Combine(cluster.Folder, "http")).FullName, 0);
        File.Copy(Path.Combine(Http, "httpyac.config.js"), Path.Combine(folder, "httpyac.config.js"));
        foreach (var file in files)
        {
            var text = (await File.ReadAllTextAsync(Path.Combine(Http, file), Cancelled)).Replace("@key = none", $"@key = {key}", StringComparison.Ordinal);
            requests += RequestLine().Count(text);
            await File.WriteAllTextAsync(Path.Combine(folder, file), Address().Replace(text, Here), Cancelled);
        }

        var (code, output) = await NodeTool.Run(
            "httpyac", folder, "send", "*.http", "--all", "--filter", "only-failed", "--output", "none", "--output-failed", "exchange");

        Assert.True(code == 0, output);
        var summary = string.Create(CultureInfo.InvariantCulture, $"{requests} requests processed ({requests} succeeded)");
        Assert.Contains(summary, output, StringComparison.Ordinal);

        string Here(Match match) => cluster.Urls[match.Groups[1].Value[0] - '1'].OriginalString;
    }

    /// <summary>
    /// What Visual Studio, JetBrains, VS Code and httpyac all understand: comments, variables with a fixed value, a request
    /// line, headers, a body. Scripts, assertions and references to earlier answers are different in each of them.
    /// </summary>
    [Theory]
    [MemberData(nameof(Files))]
    public async Task The_http_files_use_only_syntax_that_all_supported_editors_understand(string name)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(Http, name), Cancelled);
        var parts = text.Split("\n###");
        var variables = Variable().Matches(parts[0]).Select(v => $"{{{{{v.Groups[1].Value}}}}}").ToList();

        Assert.All(Reference().Matches(text), reference => Assert.Contains(reference.Value, variables));
        Assert.All(parts[1..], part =>
        {
            Assert.Matches(Portable(), part);
            Assert.DoesNotMatch(@"(?m)^(\?\?|> |< |\{\{@|@)", part);
        });
    }

    /// <summary>Title, comments with the status, request line, headers, body.</summary>
    [GeneratedRegex(
        @"\A[^\n]*\n(#[^\n]*\n)*# @expect \d{3}( \d{3})*\n(#[^\n]*\n)*"
        + @"[A-Z]+ \{\{[a-z]+\}\}/?[^\n ]*(\n[A-Za-z-]+: [^\n]+)*(\n\n[\s\S]*)?\s*\z")]
    private static partial Regex Portable();

    [GeneratedRegex(@"http://127\.0\.0\.1:808([123])")]
    private static partial Regex Address();

    [GeneratedRegex(@"^[A-Z]+ \{\{", RegexOptions.Multiline)]
    private static partial Regex RequestLine();

    [GeneratedRegex(@"^@([a-z]+) = ", RegexOptions.Multiline)]
    private static partial Regex Variable();

    [GeneratedRegex(@"\{\{.*?\}\}")]
    private static partial Regex Reference();
}
