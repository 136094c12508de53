using RestReplicas.Operations.Backups;
using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Backups;

/// <summary>What an operator types to restore a backup.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class RestoreTests(ServedCluster served) : FolderTest
{
    [Fact]
    public async Task Recovering_from_a_backup_is_refused_while_a_voting_node_is_reachable_and_otherwise_warns_of_data_loss()
    {
        using var http = new HttpClient { Timeout = Eventually.Limit }; // a thread of low priority copies the data
        await new BackupDownload(http, served.Urls[1], Folder).Run(TestContext.Current.CancellationToken);
        var backup = Assert.Single(Directory.GetFiles(Folder));
        Assert.Matches(@"^n2-\d+\.\d+\.db$", Path.GetFileName(backup)); // the node, and its last write

        using var voter = new TcpListener(IPAddress.Loopback, 0);
        voter.Start();
        var url = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{((IPEndPoint)voter.LocalEndpoint).Port}");
        Assert.Contains($"n2 ({url})", await Recover(backup, url, code: 1), StringComparison.Ordinal);

        voter.Stop();
        Assert.Contains("is lost", await Recover(backup, url, code: 0), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "The checksum of the snapshot differs")]
    [InlineData(false, "is not a valid snapshot")]
    public async Task A_download_is_refused_if_a_document_in_it_has_changed(bool hasChecksum, string reason)
    {
        var value = $"{Guid.NewGuid():N}";
        await served.Put($"/v1/changed/{value[..8]}", $$"""{"a":"{{value}}"}""");
        using var intact = new HttpClient(new Proxy(hasChecksum, changedText: null)) { Timeout = Eventually.Limit };
        using var damaging = new HttpClient(new Proxy(hasChecksum, value)) { Timeout = Eventually.Limit };

        var download = new BackupDownload(damaging, served.Urls[0], Folder);
        var refusal = await Assert.ThrowsAsync<UserErrorException>(() => download.Run(Cancelled));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Folder));
        Assert.Equal(0, await new BackupDownload(intact, served.Urls[0], Folder).Run(Cancelled));
    }

    private Task<string> Recover(string backup, string voter, int code)
    {
        string[] arguments = ["recover", "--from", backup, "--data", Path.Combine(Folder, "data"), "--name", "n1", $"--Cluster:Voters:n2={voter}", "--Cluster:Voters:n3=http://127.0.0.1:1"];
        return Cli.Output([.. Cli.Local, .. arguments], code);
    }

    /// <summary>May remove the checksum of a backup, and change one bit of a text in it.</summary>
    private sealed class Proxy(bool keepsChecksum, string? changedText) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (!keepsChecksum)
            {
                response.Headers.Remove("Repr-Digest");
            }

            if (changedText is not null && request.RequestUri!.AbsolutePath == "/cluster/backup")
            {
                var file = await response.Content.ReadAsByteArrayAsync(cancellationToken);
                file[file.AsSpan().IndexOf(Encoding.ASCII.GetBytes(changedText))] ^= 1;
                response.Content = new ByteArrayContent(file);
            }

            return response;
        }
    }
}
