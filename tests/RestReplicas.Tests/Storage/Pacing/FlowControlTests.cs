using RestReplicas.Common;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

/// <summary>The single rules of flow control. The disk takes 3,000 operations a second, and a page costs a little more than one.</summary>
public sealed class FlowControlTests : IDisposable
{
    private static readonly int PagesUntilCheckpoint = (int)(SimulatedStore.Limits.Start / SimulatedDisk.PageSize);

    /// <summary>The WAL has so much room that only operations are charged.</summary>
    private readonly SimulatedStore _store = new() { Checkpointer = { Limits = SimulatedStore.Limits with { Max = 1 << 30 } } };

    private IoWork Overdrawn => _store.Reported.Load.Overdrawn;

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(IoWork.SmallWrites)]
    [InlineData(IoWork.LargeWrites)]
    [InlineData(IoWork.BackgroundWrites)]
    public void A_commit_overdraws_only_its_kind_immediately_and_time_alone_repays_that(IoWork kind)
    {
        BeginCheckpoint();

        Apply(kind, pages: 1000);

        Assert.Equal(kind, Overdrawn);
        Assert.InRange(_store.RunUntil(() => Overdrawn == IoWork.None), 0.5, 0.6);
    }

    [Fact]
    public void A_commit_that_takes_half_of_the_WALs_room_waits_until_the_checkpoint_ends()
    {
        _store.Checkpointer.Limits = SimulatedStore.Limits with { Max = SimulatedStore.Limits.Start + (1 << 20) };
        BeginCheckpoint();

        Apply(IoWork.LargeWrites, pages: 128);

        Assert.InRange(_store.RunUntil(() => Overdrawn == IoWork.None), 2.7, 3.2);
    }

    [Fact]
    public void The_cost_of_a_save_goes_once_to_the_next_entries_in_proportion_to_their_pages()
    {
        BeginCheckpoint();
        _store.Commit(pages: 500);
        _store.Commit(pages: 500);
        Assert.Equal(IoWork.None, Overdrawn);

        _store.Commit(pages: 1, new WriteWeight(IoWork.SmallWrites, 10), new WriteWeight(IoWork.LargeWrites, 990));
        Apply(IoWork.SmallWrites, pages: 1);

        Assert.Equal(IoWork.LargeWrites, Overdrawn);
        Assert.InRange(_store.RunUntil(() => Overdrawn == IoWork.None), 0.5, 0.6);
    }

    [Fact]
    public void Maintenance_pays_for_its_own_pages_and_delays_neither_clients_nor_a_followers_entries()
    {
        BeginCheckpoint();
        _store.Disk.Write(pages: 2000);
        _store.Flow.ChargeMaintenance(TimeSpan.Zero);

        Apply(IoWork.SmallWrites, pages: 1);

        Assert.Equal(IoWork.None, Overdrawn);
        Assert.False(_store.Flow.DelaysFollower);
        Assert.InRange(_store.RunUntil(() => _store.Flow.AdmitsMaintenance), 1.2, 1.4);
    }

    [Theory]
    [InlineData(false, 0.02)]
    [InlineData(true, 0)]
    public void Only_a_leader_pauses_background_writes_for_the_time_that_clients_have_used(bool isFollower, double pause)
    {
        _store.Flow.IsFollower = isFollower;
        Apply(IoWork.BackgroundWrites, pages: 500);
        Assert.Equal(IoWork.None, Overdrawn);

        Apply(IoWork.SmallWrites, pages: 1000);
        Apply(IoWork.BackgroundWrites, pages: 500);

        Assert.Equal(pause, _store.RunUntil(() => Overdrawn == IoWork.None), tolerance: 0.002);
    }

    [Fact]
    public void A_background_write_pauses_for_the_save_of_a_clients_write()
    {
        _store.Commit(pages: 1000);
        Apply(IoWork.SmallWrites, pages: 1);

        Apply(IoWork.BackgroundWrites, pages: 500);

        Assert.Equal(0.02, _store.RunUntil(() => Overdrawn == IoWork.None), tolerance: 0.002);
    }

    [Fact]
    public void A_background_write_does_not_pause_for_its_own_save()
    {
        _store.Commit(pages: 1000);
        Apply(IoWork.BackgroundWrites, pages: 500);

        Assert.Equal(IoWork.None, Overdrawn);
    }

    [Fact]
    public void Maintenance_that_only_reads_pays_for_its_time_during_a_checkpoint()
    {
        BeginCheckpoint();
        _store.Flow.ChargeMaintenance(TimeSpan.Zero); // forgets the clients' time

        _store.Flow.ChargeMaintenance(TimeSpan.FromSeconds(0.5));
        _store.Flow.Continue();

        Assert.Equal(IoWork.None, Overdrawn);
        Assert.InRange(_store.RunUntil(() => _store.Flow.AdmitsMaintenance), 0.7, 0.9);
    }

    [Fact]
    public void Maintenance_pauses_for_the_time_that_clients_have_used()
    {
        Apply(IoWork.SmallWrites, pages: 1000);
        Apply(IoWork.BackgroundWrites, pages: 1000);

        _store.Flow.ChargeMaintenance(TimeSpan.FromMilliseconds(20));
        _store.Flow.Continue();

        Assert.Equal(0.02, _store.RunUntil(() => _store.Flow.AdmitsMaintenance), tolerance: 0.002);
    }

    [Theory]
    [InlineData(true, true, 1000, true)]
    [InlineData(true, true, 100, false)]
    [InlineData(true, false, 1000, false)]
    [InlineData(false, true, 1000, false)]
    [InlineData(true, false, 9000, true)]
    [InlineData(false, true, 9000, false)]
    public void Only_a_follower_is_behind_with_debts_and_a_backlog_or_with_a_full_WAL(
        bool isFollower, bool hasBacklog, int pages, bool isBehind)
    {
        _store.Flow.IsFollower = isFollower;
        _store.HasBacklog = hasBacklog;
        _store.Checkpointer.Limits = SimulatedStore.Limits;
        BeginCheckpoint();

        Apply(IoWork.LargeWrites, pages);

        var isWalFull = pages > PagesUntilCheckpoint;
        Assert.Equal(isBehind, _store.Reported.Load.IsBehind);
        Assert.Equal(isBehind || isWalFull, Overdrawn.HasFlag(IoWork.BackgroundWrites));
        Assert.Equal(isWalFull, Overdrawn.HasFlag(IoWork.SmallWrites));
        Assert.Equal(isWalFull, _store.Flow.DelaysFollower);
    }

    [Fact]
    public void A_disk_that_hangs_is_reported_as_stalled_every_second()
    {
        _store.Disk.OperationsPerSecond = 0;
        BeginCheckpoint();
        Apply(IoWork.SmallWrites, pages: 5000);
        Assert.InRange(_store.RunUntil(() => _store.Reported.IsStalled), 0.1, 0.3);
        _store.Run(seconds: 10);

        var reports = _store.Reports.Count;
        _store.Run(seconds: 10);

        Assert.InRange(_store.Reports.Count - reports, 9, 10);
        _store.Disk.OperationsPerSecond = 3000;
        Assert.InRange(_store.RunUntil(() => !_store.Reported.IsStalled), 0, 0.02);
    }

    [Fact]
    public void A_disk_is_busy_during_a_checkpoint_and_for_half_a_second_after_a_large_write()
    {
        Apply(IoWork.SmallWrites, pages: 10);
        Assert.Single(_store.Reports);

        Apply(IoWork.LargeWrites, pages: 100);
        Assert.Equal(0.5, _store.RunUntil(() => !_store.Reported.IsBusy), tolerance: 0.002);
        Assert.Null(_store.Flow.DueIn);

        BeginCheckpoint();
        Assert.InRange(_store.RunUntil(() => !_store.Reported.IsBusy), 2.7, 3.1);
    }

    [Fact]
    public void During_a_copy_writes_pay_for_their_part_of_the_free_space()
    {
        _store.Copy = new CopyOutlook(TimeLeft: TimeSpan.FromSeconds(49.5), WalRoom: 100 << 20);
        _store.Flow.Continue();

        Apply(IoWork.SmallWrites, pages: 256);

        Assert.Equal(0.8, _store.RunUntil(() => Overdrawn == IoWork.None), tolerance: 0.03);
        Assert.True(_store.Reported.IsBusy);
    }

    [Fact]
    public void An_invitation_begins_a_checkpoint_from_half_of_the_usual_size_and_is_not_remembered()
    {
        Apply(IoWork.SmallWrites, PagesUntilCheckpoint / 3);
        _store.Checkpointer.Invite();
        _store.Flow.Continue();
        Apply(IoWork.SmallWrites, PagesUntilCheckpoint / 3);
        _store.Run(seconds: 1);
        Assert.Equal(0, _store.Disk.Begun);

        _store.Checkpointer.Invite();
        _store.Run(seconds: 0.01);

        Assert.Equal(1, _store.Disk.Begun);
    }

    [Fact]
    public void Only_an_idle_store_truncates_its_WAL_and_then_has_nothing_to_do()
    {
        BeginCheckpoint();

        Assert.Equal(SimulatedStore.IdleTime.TotalSeconds + 3, _store.RunUntil(() => _store.Disk.Truncations == 1), tolerance: 0.3);

        Assert.InRange(_store.Checkpointer.SinceLastEnd.TotalSeconds, 0, 0.01);
        Assert.Null(_store.Flow.DueIn);
        Assert.False(_store.Flow.IsDue);
    }

    [Fact]
    public void After_a_reader_has_prevented_the_restart_the_next_checkpoint_waits_for_more_pages()
    {
        BeginCheckpoint();
        _store.Disk.BeginReading();
        _store.Run(seconds: 5);
        Apply(IoWork.SmallWrites, PagesUntilCheckpoint / 5);
        _store.Run(seconds: 1);
        Assert.Equal(1, _store.Disk.Begun);

        _store.Disk.EndReading();
        Apply(IoWork.SmallWrites, PagesUntilCheckpoint / 10);
        _store.Run(seconds: 5);
        Assert.Equal(2, _store.Disk.Begun);

        BeginCheckpoint();
    }

    [Fact]
    public void A_checkpoint_ends_only_after_the_queries_which_a_low_disk_ends()
    {
        BeginCheckpoint();
        var query = _store.Readers.TryEnter(isLong: true, Deadline.After(TimeSpan.FromHours(1)))!;
        _store.Run(seconds: 5);
        Assert.Empty(_store.Disk.LastRoundSeconds);
        Assert.False(_store.Readers.AdmitsBriefQueries);

        _store.Checkpointer.LimitGrowth(isDiskLow: true);
        Assert.True(query.MustEnd);
        query.Dispose();
        _store.Run(seconds: 0.1);

        Assert.Single(_store.Disk.LastRoundSeconds);
        Assert.True(_store.Readers.AdmitsBriefQueries);
    }

    private void Apply(IoWork kind, int pages) => _store.Commit(pages, new WriteWeight(kind, pages));

    private void BeginCheckpoint()
    {
        Apply(IoWork.SmallWrites, PagesUntilCheckpoint);
        _store.Flow.Continue();
        Assert.NotNull(_store.Checkpointer.Outlook);
        Assert.Equal(IoWork.None, Overdrawn);
    }
}
