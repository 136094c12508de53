using RestReplicas.Operations.Backups;
using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Backups;

/// <summary>What <c>backup</c> does with responses that are no backup. The whole one is in <see cref="RestoreTests"/>.</summary>
public sealed class BackupTests : FolderTest
{
    [Fact]
    public async Task A_corrupt_download_does_not_overwrite_the_previous_backup_file()
    {
        var file = Path.Combine(Folder, "backup.db");
        await File.WriteAllTextAsync(file, "the earlier one", Cancelled);
        var said = await Refused(file, _ => new(HttpStatusCode.OK) { Content = new ByteArrayContent(new byte[40_000]) });
        Assert.True(said.ContainsAll("snapshot", "No file was written"), said);
        Assert.Equal("the earlier one", await File.ReadAllTextAsync(file, Cancelled));
        Assert.Single(Directory.GetFiles(Folder));
    }

    [Fact]
    public async Task Backup_retries_after_429_and_follows_redirects_but_not_from_https_to_http()
    {
        var asked = new List<Uri>();
        var said = await Refused(Folder, request =>
        {
            asked.Add(request.RequestUri!);
            return asked.Count == 1 ? new(HttpStatusCode.TooManyRequests) { Headers = { RetryAfter = new(TimeSpan.Zero) } }
                : new(HttpStatusCode.TemporaryRedirect) { Headers = { Location = new(asked.Count == 2 ? "https://b.example/cluster/backup" : "http://c.example/") } };
        });
        Assert.Equal(["http://a.example/db/cluster/backup", "http://a.example/db/cluster/backup", "https://b.example/cluster/backup"], asked.Select(u => u.ToString()));
        Assert.True(said.ContainsAll("https://b.example/cluster/backup", "http://c.example/", "No file was written"), said);
    }

    [Theory]
    [InlineData("""{"detail":"Its own words."}""", "Its own words.")]
    [InlineData("<html>", "proxy")]
    public async Task A_refused_backup_reports_the_status_code_and_the_problem_detail(string body, string reason) => Assert.Matches(
        $"http://a.example/db/cluster/backup .*507.*{reason}.*No file was written",
        await Refused(Folder, _ => new(HttpStatusCode.InsufficientStorage) { Content = new StringContent(body) }));

    /// <returns>What the user is told.</returns>
    private static async Task<string> Refused(string output, Func<HttpRequestMessage, HttpResponseMessage> answer)
    {
        using var http = new HttpClient(new Node(answer));
        return (await Assert.ThrowsAsync<UserErrorException>(() => new BackupDownload(http, new("http://a.example/db/"), output).Run(Cancelled))).Message;
    }

    private sealed class Node(Func<HttpRequestMessage, HttpResponseMessage> answer) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => Task.FromResult(answer(request));
    }
}
