using RestReplicas.Client;

namespace RestReplicas.Clients.Tests;

/// <summary>The client for JavaScript, in Node.js and in a browser that has it from a node.</summary>
[Collection(OutsideClients.Name)]
public sealed class JavaScriptTests(ServedCluster served) : BrowserTest
{
    [Theory]
    [InlineData("scripted.mjs", "all")]
    [InlineData("programs.mjs", "use")]
    [InlineData("programs.mjs", "list")]
    [InlineData("programs.mjs", "recover")]
    public async Task It_does_what_it_promises(string module, string name)
    {
        var nodes = string.Join(',', served.Urls);
        await JavaScript.InNode(module, name, nodes, $"node-{name}");
        await JavaScript.InPage(Page, Site.As("127.0.0.1"), served.Cluster.Nodes[0].Url, module, name, nodes, $"browser-{name}");
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task Two_hundred_receptionists_sell_no_night_twice_though_the_leader_is_killed()
    {
        var cluster = await StartCluster();
        var nodes = string.Join(',', cluster.Nodes.Select(node => node.Url));
        using var store = new ReplicaStore(new ReplicaStoreOptions { Nodes = nodes, Timeout = Eventually.Limit });
        var bookings = store.Collection<JsonElement>("bookings");
        var selling = JavaScript.InNode("programs.mjs", "sell", nodes, 200);
        await Eventually.Holds(async () => selling.IsCompleted || await bookings.ListAsync(cancellationToken: Cancelled).CountAsync(Cancelled) > 100);
        await (await cluster.Leader()).Kill();
        var before = await bookings.ListAsync(cancellationToken: Cancelled).CountAsync(Cancelled);
        await Eventually.Holds(async () => selling.IsCompleted || await bookings.ListAsync(cancellationToken: Cancelled).CountAsync(Cancelled) > before + 100);
        await store.Collection<JsonElement>("enough").PutAsync("now", JsonElement.Parse("{}"), cancellationToken: Cancelled);

        TestContext.Current.TestOutputHelper?.WriteLine($"[sold, refused because another guest had a night]: {await selling}");
    }

    [Fact]
    public async Task Programs_that_use_it_compile_strictly_against_its_types()
    {
        var folder = Directory.CreateDirectory(Path.Combine(served.Folder, "types")).FullName;
        var modules = Directory.CreateDirectory(Path.Combine(folder, "node_modules")).FullName;
        Directory.CreateSymbolicLink(Path.Combine(modules, "restreplicas"), Path.Combine(Programs.Repository, "src", "RestReplicas.JavaScript"));
        foreach (var file in Directory.EnumerateFiles(Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "javascript")))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        Assert.Equal((0, ""), await NodeTool.Run(
            "tsc", folder, "--noEmit", "--checkJs", "--allowJs", "--strict", "--module", "nodenext", "--target", "es2024", "--lib", "es2024,dom,dom.asynciterable", "scripted.mjs", "programs.mjs"));
    }
}
