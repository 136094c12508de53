using RestReplicas.Common;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Tests.Storage.Snapshots;

public sealed class SpaceClaimTests : FolderTest
{
    private const long Reserve = 10;

    private readonly RunningCopies _copies = new("unused") { FreeBytes = () => 100 + Reserve };

    [Fact]
    public void Concurrent_copies_never_claim_the_same_space()
    {
        var runs = Enumerable.Range(0, 20).Select(_ => Begin(CopyPurposes.Backup)).ToList();

        Assert.Equal(3, runs.AsParallel().Count(run => _copies.TryClaim(run, 30)));
    }

    [Fact]
    public void A_claim_shrinks_as_its_files_are_written_and_ends_with_its_copy()
    {
        var backup = Begin(CopyPurposes.Backup);
        Assert.True(_copies.TryClaim(backup, 80));
        backup.Begin(CopySteps.Copying, totalBytes: 40);
        backup.Advance(15);
        Assert.Equal(65, _copies.Measure().Claimed);

        backup.Begin(CopySteps.Checking, totalBytes: 500);
        Assert.Equal(40, _copies.Measure().Claimed);

        backup.Dispose();
        Assert.Equal(0, _copies.Measure().Claimed);
    }

    [Fact]
    public void A_snapshot_leaves_a_clients_backup_its_space()
    {
        Assert.True(_copies.TryClaim(Begin(CopyPurposes.Backup), 60));

        Assert.False(_copies.TryClaim(Begin(CopyPurposes.Snapshot), 41));
    }

    [Theory]
    [InlineData(40, true)]
    [InlineData(101, false)]
    public void A_scheduled_backup_goes_on_unless_its_end_helps_a_snapshot(long bytes, bool fits)
    {
        using var backup = _copies.BeginScheduled(Reserve, Cancelled);
        Assert.True(_copies.TryClaim(backup, 60));

        Assert.Equal(fits, _copies.TryClaim(Begin(CopyPurposes.Snapshot), bytes));

        Assert.False(backup.Cancellation.IsCancellationRequested);
    }

    [Fact]
    public async Task A_backup_that_is_being_stored_gives_its_space_to_a_snapshot()
    {
        var backup = _copies.BeginScheduled(Reserve, Cancelled);
        backup.Keep(fileBytes: 60);
        var snapshot = Begin(CopyPurposes.Snapshot);

        var claiming = Task.Run(() => _copies.TryClaim(snapshot, 160), Cancelled);
        await Eventually.Holds(() => backup.Cancellation.IsCancellationRequested);
        Assert.False(claiming.IsCompleted);
        backup.Dispose();

        Assert.True(await claiming);
    }

    private CopyRun Begin(string purpose) => Own(_copies.Begin(purpose, Reserve, Cancelled));
}
