using RestReplicas.Client;

namespace RestReplicas.Clients.Tests;

/// <summary>Whole programs that use the client for JavaScript.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class JavaScriptTests(ServedCluster served) : ClusterTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task Concurrent_JavaScript_clients_never_double_book_a_room_while_the_leader_is_killed()
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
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
    public async Task JavaScript_test_programs_compile_strictly_against_the_type_declarations_of_the_client()
    {
        var folder = Directory.CreateDirectory(Path.Combine(served.Folder, "types")).FullName;
        var modules = Directory.CreateDirectory(Path.Combine(folder, "node_modules")).FullName;
        var package = Path.Combine(Programs.Repository, "src", "RestReplicas.JavaScript");
        SymbolicLinks.CreateToFolder(Path.Combine(modules, "restreplicas"), package);
        Directory.CreateDirectory(Path.Combine(folder, "support"));
        foreach (var file in (string[])["programs.mjs", "leading.mjs", "support/checks.mjs"])
        {
            File.Copy(Path.Combine(JavaScript.Folder, file), Path.Combine(folder, file));
        }

        Assert.Equal((0, ""), await NodeTool.Run(
            "tsc", folder, "--noEmit", "--checkJs", "--allowJs", "--strict", "--module", "nodenext", "--target", "es2024",
            "--lib", "es2024,dom,dom.asynciterable", "leading.mjs", "programs.mjs"));
    }
}
