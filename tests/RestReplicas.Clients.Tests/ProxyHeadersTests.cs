using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet;

namespace RestReplicas.Clients.Tests;

/// <summary>Proxies set headers for caches, and compress. Clients do through them what they do without.</summary>
public sealed class ProxyHeadersTests : BrowserTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task Clients_write_read_update_and_delete_through_an_nginx_that_sets_Expires()
    {
        var cluster = await StartCluster(new() { Settings = { ["Writes__OnFollower"] = "Forward" } });
        SymbolicLinks.CreateToFolder(Path.Combine(Folder, "node_modules"), NodeTool.Modules);
        File.Copy(Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "Generated", "typescript", "bookshop.mts"), Path.Combine(Folder, "bookshop.mts"));
        await NodeTool.Run("tsc", Folder, "--noCheck", "--module", "nodenext", "--target", "es2022", "bookshop.mts");
        foreach (var setting in (string[])["expires 1s;", "expires -1;"])
        {
            await using var nginx = await NginxProcess.Start(cluster, setting);
            await UseStore(nginx.Url);
            var suite = new JavaScriptSuite("cluster/documents.test.mjs", nginx.Url);
            await JavaScriptResults.AssertPassed(
                suite.OnFetch(), suite.InPage(await Browser.NewPage(), Site.UrlFor("127.0.0.1"), nginx.Url));
            var (code, output) = await NodeTool.Node(Folder, "bookshop.mjs", nginx.Url);
            Assert.True(code == 0, output);
            Assert.Equal("The bookshop is in order.", output);
        }
    }

    private static async Task UseStore(string url)
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, AutomaticDecompression = DecompressionMethods.All });
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = url, Timeout = Eventually.Limit }, http);
        var counters = store.Collection<Counter>("counters");
        await counters.PutAsync("stays", new("é", 1), cancellationToken: Cancelled);
        await counters.PutAsync("ends", new("é", 1), TimeSpan.FromHours(12), Cancelled);
        var end = (await counters.GetAsync("ends", cancellationToken: Cancelled))!.ExpiresAt;

        foreach (var id in (string[])["stays", "ends"])
        {
            var updated = await counters.UpdateAsync(id, counter => counter with { Count = 2 }, Cancelled);
            Assert.Equal(updated with { ExpiresAt = id == "ends" ? end : null }, await counters.GetAsync(id, cancellationToken: Cancelled));
            Assert.True(await counters.DeleteAsync(id, updated.Version, cancellationToken: Cancelled));
            Assert.Null(await counters.GetAsync(id, cancellationToken: Cancelled));
        }
    }
}
