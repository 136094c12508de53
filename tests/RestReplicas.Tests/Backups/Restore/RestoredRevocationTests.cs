using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Backups.Locations;
using static RestReplicas.Tests.Api.Access.RevocationRequests;

namespace RestReplicas.Tests.Backups.Restore;

[Collection(SharedCeph.Name)]
[Tier(Tier.Full)]
public sealed class RestoredRevocationTests(CephServer ceph) : RestoreTest(ceph)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restore_to_an_earlier_time_keeps_the_revocations_of_the_location_and_of_the_folder(bool isInLocation)
    {
        var settings = Settings();
        await using var node = await WebNode.StartAlone(NewFolder("first"), [.. settings, .. BothKeys]);
        await Write(node, "before");
        var leak = await Pause();
        await Write(node, "after");
        if (isInLocation)
        {
            (await node.Revoke()).Is(200);
        }

        await node.Stop();

        var recovered = await Recover([.. settings, WriteList(Folder, isInLocation ? "" : LeaverHash)], "--at", $"{leak:O}");
        File.Delete(Path.Combine(LastFolder, "n1", "revoked-keys")); // other nodes get only the log
        await using var restored = await WebNode.StartAlone(LastFolder, BothKeys);

        Assert.Equal((1, "{}", null), (recovered.Data.LaterRevocations, restored.Body("before"), restored.Body("after")));
        Assert.True(await restored.RefusesLeaver());
        Assert.True(await restored.HasStoredLeaver());
    }

    [Fact]
    public async Task A_node_warns_while_its_location_lacks_a_revocation()
    {
        var location = Path.Combine(Folder, "unmounted");
        await using var node = await WebNode.StartAlone(
            NewFolder("first"), [.. Settings(), ("Backups:To", location), ("Backups:GuardBootstrap", "false"), .. BothKeys]);

        (await node.Revoke()).Is(200);

        await Warns(node, "Revoked keys cannot be recorded");
        Directory.CreateDirectory(location);
        await node.Until(status => !status.Warnings.Any(warning => warning.StartsWith("Revoked keys", StringComparison.Ordinal)));
        Assert.Single(Directory.GetFiles(location, LeaverHash, SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_restore_keeps_the_revocations_of_a_list_and_other_nodes_get_them_from_the_location()
    {
        var settings = Settings();
        await using var node = await WebNode.StartAlone(
            NewFolder("first"), [.. settings, .. BothKeys, WriteList(Folder, LeaverHash)]);
        await Write(node, "a");
        await node.Stop();

        await Recover(settings);
        await using var restored = await WebNode.StartAlone(LastFolder, BothKeys);
        await using var other = await WebNode.Start("n2", NewFolder("other"), WebNode.Voters(3), [.. settings, .. BothKeys]);

        Assert.True(await restored.RefusesLeaver());
        await Eventually.Holds(other.RefusesLeaver);
    }
}
