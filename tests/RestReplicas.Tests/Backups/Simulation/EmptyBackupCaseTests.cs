using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>Whether nodes without disks would wait for a restore, if the newest backup has no documents.</summary>
public sealed class EmptyBackupCaseTests
{
    private readonly SimSite _site = new(seed: 1) { Options = new() { To = "location", Keep = 3 } };

    private int ConstraintsRecords => _site.Location.Files.Values.Count(file => file.Name is ConstraintsRecord);

    [Fact]
    public async Task Documents_count_until_their_last_backup_is_removed()
    {
        var cluster = _site.Create();
        cluster.Write();
        await _site.Settle();
        cluster.DeleteAllDocuments();

        await _site.PassDays(2);
        Assert.True(await MayHaveData(cluster));

        await _site.PassDays(1);
        Assert.False(await MayHaveData(cluster));
    }

    [Fact]
    public async Task Constraints_count_until_their_last_backup_is_removed_with_its_record()
    {
        var cluster = _site.Create(key: _site.NewKey());
        cluster.ToggleConstraint();
        await _site.PassDays(5);
        Assert.Equal(3, ConstraintsRecords);
        cluster.ToggleConstraint();

        await _site.PassDays(2);
        Assert.True(await MayHaveData(cluster));

        await _site.PassDays(1);
        Assert.False(await MayHaveData(cluster));
        Assert.Equal(0, ConstraintsRecords);
    }

    /// <summary>An earlier release removes a backup without the record that it does not know.</summary>
    [Fact]
    public async Task A_record_of_constraints_without_its_backup_does_not_count_and_is_removed()
    {
        var cluster = _site.Create();
        cluster.ToggleConstraint();
        await _site.Settle();
        var first = Assert.Single(_site.Location.Backups);
        cluster.ToggleConstraint();
        await _site.PassDays(1);

        _site.Location.Files.Remove(first.Name);
        Assert.False(await MayHaveData(cluster));

        await _site.PassDays(1);
        Assert.Equal(0, ConstraintsRecords);
    }

    private async Task<bool> MayHaveData(SimCluster cluster)
    {
        using var store = cluster.Nodes[0].OpenStore();
        return new Catalog(await store.ListAll(SimNode.Name, Cancelled), _site.Location.Now).MayHaveData;
    }
}
