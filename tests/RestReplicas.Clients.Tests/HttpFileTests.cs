namespace RestReplicas.Clients.Tests;

/// <summary>The files in http/: what httpyac makes of them on a real cluster, and that other editors can run them too.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed partial class HttpFileTests(ServedCluster cluster)
{
    private const string Placeholder = "PASTE";

    private static readonly string Http = Path.Combine(Programs.Repository, "http");

    public static TheoryData<string> Files =>
        [.. Directory.EnumerateFiles(Http, "*.http").Select(f => Path.GetFileName(f)!).Order(StringComparer.Ordinal)];

    [Fact]
    public Task Every_request_in_the_http_files_gets_its_expected_status_code() =>
        Succeed(cluster, "none", [.. Directory.EnumerateFiles(Http, "*.http").Where(file => !NeedsPasting(file))]);

    [Theory]
    [InlineData("past.http", @"""restored"": ?2")]
    [InlineData("queries.http", @"""id"": ?""b""")]
    public async Task A_restore_finds_the_deleted_documents_once_the_reader_has_pasted_the_point_in_time(string file, string restored)
    {
        // Tests of the dashboard count the bookings in this cluster.
        var parts = Read(cluster, "none", file).Replace("bookings", "sample-bookings", StringComparison.Ordinal).Split("\n###");
        var deletion = Array.FindLastIndex(parts, part => part.Contains("into @before", StringComparison.Ordinal));

        var untilDeletion = await Send(cluster, string.Join("\n###", parts[..(deletion + 1)]));
        var variables = parts[0].Replace(Placeholder, PointInTime().Matches(untilDeletion)[^1].Value, StringComparison.Ordinal);
        var afterwards = await Send(cluster, string.Join("\n###", [variables, .. parts[(deletion + 1)..]]));

        Assert.Matches(restored, afterwards);
    }

    internal static Task Succeed(ServedCluster cluster, string key, params string[] files) =>
        Send(cluster, [.. files.Order(StringComparer.Ordinal).Select(file => Read(cluster, key, file))]);

    private static bool NeedsPasting(string file) => File.ReadAllText(file).Contains(Placeholder, StringComparison.Ordinal);

    /// <summary>Returns a file's text, with the cluster's addresses and key.</summary>
    private static string Read(ServedCluster cluster, string key, string file)
    {
        var text = File.ReadAllText(Path.Combine(Http, file)).Replace("@key = none", $"@key = {key}", StringComparison.Ordinal);
        return Address().Replace(text, match => cluster.Urls[match.Groups[1].Value[0] - '1'].OriginalString);
    }

    /// <summary>Checks that each request gets its expected status, and returns the responses.</summary>
    private static async Task<string> Send(ServedCluster cluster, params string[] texts)
    {
        var folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, $"http-{Guid.NewGuid():N}")).FullName;
        File.Copy(Path.Combine(Http, "httpyac.config.js"), Path.Combine(folder, "httpyac.config.js"));
        foreach (var (number, text) in texts.Index())
        {
            await File.WriteAllTextAsync(Path.Combine(folder, $"{number}.http"), text, Cancelled);
        }

        var shown = texts is [_] ? "response" : "none";
        var (code, output) = await NodeTool.Run(
            "httpyac", folder, "send", "*.http", "--all", "--output", shown, "--output-failed", "exchange");

        Assert.True(code == 0, output);
        var requests = texts.Sum(text => RequestLine().Count(text));
        var summary = string.Create(CultureInfo.InvariantCulture, $"{requests} requests processed ({requests} succeeded)");
        Assert.True(requests == 1 || output.Contains(summary, StringComparison.Ordinal), output);
        return output;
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

    [GeneratedRegex(@"(?<=^replica-at *: *)\S+", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex PointInTime();

    [GeneratedRegex(@"^[A-Z]+ \{\{", RegexOptions.Multiline)]
    private static partial Regex RequestLine();

    [GeneratedRegex(@"^@([a-z]+) = ", RegexOptions.Multiline)]
    private static partial Regex Variable();

    [GeneratedRegex(@"\{\{.*?\}\}")]
    private static partial Regex Reference();
}
