using RestReplicas.Backups.Files;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Backups.Restore;

/// <summary>A damaged log entry whose idempotency key is not saved yet, on a single voter.</summary>
[Tier(Tier.Full)]
public sealed class DamagedEntryTests : FolderTest
{
    private string Original => Path.Combine(Folder, "original");

    [Fact]
    public async Task A_backup_has_the_key_of_an_entry_that_was_damaged_while_the_node_ran()
    {
        await using var node = await WebNode.StartAlone(Original);
        var paid = await Pay(node);
        DamageLastEntry(node.Data.Database);

        var backup = Assert.IsType<BackupCopy.Made>(await node.Services.GetRequiredService<BackupCreator>().Create(files: 1, Cancelled));

        var folder = Path.Combine(Folder, "restored");
        DataDirectory.Recover(Path.Combine(folder, node.Name), backup.File, "restreplicas", node.Status.Name, _ => { }, force: false);
        await using var restored = await WebNode.StartAlone(folder);
        Assert.Equal(paid, await Pay(restored));
        Assert.Equal(1, (await restored.Get("/v1/payments")).Json.GetProperty("items").GetArrayLength());
    }

    [Fact]
    public async Task A_single_voter_starts_with_a_damaged_entry_and_serves_its_documents()
    {
        string database;
        string paid;
        await using (var node = await WebNode.StartAlone(Original))
        {
            paid = await Pay(node);
            database = node.Data.Database;
            await node.Write("later");
        }

        StoreWorld.Execute(database, "UPDATE log SET payload = x'00' WHERE idx = (SELECT max(idx) - 1 FROM log)");

        await using var restarted = await WebNode.StartAlone(Original);
        (await restarted.Get($"/v1/payments/{paid}")).Is(200);
        (await restarted.Put("/v1/things/new", "{}")).Is(201);
        Assert.Null(restarted.Status.Damage);
    }

    /// <summary>Returns the id of the payment.</summary>
    private static async Task<string> Pay(WebNode node) =>
        (await node.Post("/v1/payments", """{"amount":12}""", ("Idempotency-Key", "pay-1"))).Is(201).Json.GetProperty("id").GetString()!;

    private static void DamageLastEntry(string database) =>
        StoreWorld.Execute(database, "UPDATE log SET payload = x'00' WHERE idx = (SELECT max(idx) FROM log)");
}
