using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

public sealed class PacingPartsTests
{
    private const long MiB = 1 << 20;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(128, 256, 100, 100_000, 128, 256)]
    [InlineData(128, 256, 700, 100_000, 350, 700)]
    [InlineData(128, 256, 7000, 100_000, 512, 1024)]
    [InlineData(128, 256, 7000, 1600, 200, 400)]
    [InlineData(128, 256, 7000, 0, 128, 256)]
    [InlineData(128, 200, 7000, 100_000, 128, 200)]
    [InlineData(128, 600, 7000, 100_000, 300, 600)]
    [InlineData(16, 256, 7000, 100_000, 16, 256)]
    [InlineData(300, 256, 7000, 100_000, 300, 600)]
    [InlineData(16, 32, 7000, 100_000, 16, 32)]
    public void Only_the_default_limits_of_the_WAL_grow_with_the_file_and_delay_a_checkpoint_by_at_most_a_minute(
        long setStart, long setMax, long file, long free, long start, long max)
    {
        var options = new StorageOptions { CheckpointBytes = setStart * MiB, MaxWalBytes = setMax * MiB };

        Assert.Equal(new WalLimits(start * MiB, max * MiB), WalLimits.For(options, file * MiB, free * MiB, 59 * Second));
        Assert.Equal(new WalLimits(setStart * MiB, max * MiB), WalLimits.For(options, file * MiB, free * MiB, 60 * Second));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(4, 4)]
    [InlineData(1000, 15)]
    public void Background_work_pauses_for_as_long_as_clients_have_worked_but_keeps_a_quarter(int clients, int pause)
    {
        var turns = new BackgroundTurns();
        turns.RecordClients(TimeSpan.FromMilliseconds(clients));
        turns.RecordStep(TimeSpan.FromMilliseconds(5), now: Second);

        Assert.Equal(Second + TimeSpan.FromMilliseconds(pause), turns.DueAt);
    }

    [Theory]
    [InlineData(19, 4096, 0)]
    [InlineData(100, 4 << 20, 0)]
    [InlineData(100, 4096, 4)]
    [InlineData(5000, 4096, 25)]
    public void A_checkpoint_pauses_after_a_slow_small_sync_and_recovers(int milliseconds, long bytes, int pause)
    {
        var brake = new IoBrake();
        brake.RecordSync(TimeSpan.FromMilliseconds(milliseconds), bytes);

        var pauses = Enumerable.Range(0, 400).Select(_ => brake.NextPause().TotalMilliseconds).ToList();

        Assert.Equal(pause, pauses[0], precision: 3);
        Assert.InRange(pauses[^1], 0, 0.5);
    }

    [Fact]
    public void A_disk_is_the_limit_after_five_seconds_of_waiting_and_for_a_minute_afterwards()
    {
        var gauge = new IoGauge();
        for (var second = 0; second <= 5; second++)
        {
            Assert.False(gauge.IsLimit);
            gauge.Advance(Second, new CheckpointOutlook(true, Done: 2000 * second, Left: 1, WalRoom: 1, default), IoWork.LargeWrites);
        }

        gauge.Advance(TimeSpan.Zero, checkpoint: null, IoWork.None);
        Assert.Equal((true, 5, 2000), (gauge.IsLimit, gauge.LimitedSeconds, gauge.Pace));

        gauge.Advance(59 * Second, checkpoint: null, IoWork.None);
        Assert.Equal((true, 0, 2000), (gauge.IsLimit, gauge.Pace, gauge.LastPace));

        gauge.Advance(2 * Second, checkpoint: null, IoWork.None);
        Assert.False(gauge.IsLimit);
    }

    [Fact]
    public void Waiting_background_work_does_not_make_a_disk_the_limit_or_a_checkpoint_stalled()
    {
        var gauge = new IoGauge();
        for (var second = 0; second < 10; second++)
        {
            gauge.Advance(Second, new CheckpointOutlook(true, Done: 0, Left: 1, WalRoom: 1, default), IoWork.BackgroundWrites);
        }

        Assert.Equal((false, false, 0), (gauge.IsLimit, gauge.IsStalled, gauge.LimitedSeconds));
    }
}
