using RestReplicas.Common;
using RestReplicas.Model.Lists;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Scheduling;

/// <summary>Queries that run until the test ends them, beside other work and beside a store that writes.</summary>
[Tier(Tier.Full)]
public sealed class QueryRunnerTests : IDisposable
{
    private const long MaxWal = 4 << 20;

    private static readonly ClientId Shop = ClientId.OfKey("shop");

    private readonly StoreWorld _world = new(new() { CheckpointBytes = MaxWal / 4, MaxWalBytes = MaxWal, Reserve = 0 }, isChecked: false);
    private readonly Scheduler _scheduler = new();
    private readonly TaskCompletionSource _end = new();
    private int _longQueries;

    private QueryRunner Runner => new(_scheduler, _world.Data);

    private int Share => _scheduler.LongQueries.TurnsOfClient!.Value;

    private static Deadline Patient => Deadline.After(Eventually.Limit);

    public void Dispose()
    {
        _end.TrySetResult();
        _scheduler.Dispose();
        _world.Dispose();
    }

    [Fact]
    public async Task Only_a_few_long_queries_of_a_client_run_and_its_short_work_and_other_clients_pass_them()
    {
        var queries = Enumerable.Range(0, Share + 3).Select(_ => RunEndless(Shop, Cancelled)).ToList();
        await Eventually.Holds(() => _scheduler.LongQueries.CountWaiting(Shop) == 3 && Volatile.Read(ref _longQueries) == Share);

        Assert.Equal(1, await Runner.Run(Shop, Patient, _ => 1, Cancelled));
        queries.Add(RunEndless(ClientId.OfKey("other"), Cancelled));
        await Eventually.Holds(() => Volatile.Read(ref _longQueries) == Share + 1);

        _end.SetResult();
        Assert.All(await Task.WhenAll(queries), stop => Assert.Null(stop));
        await AssertAllSeatsAreFree();
    }

    [Fact]
    public async Task A_query_that_gets_no_seat_in_its_time_is_told_to_stop()
    {
        using var all = await _scheduler.LongQueries.Take(ClientId.OfKey("other"), _scheduler.LongQueries.Seats, Cancelled);

        Assert.Equal(QueryStop.Busy, await Runner.Run(Shop, Patient, pause => Work(pause, TimeSpan.FromSeconds(2.5)), Cancelled));
    }

    [Fact]
    public async Task Running_and_waiting_queries_end_when_their_client_leaves()
    {
        using var left = new CancellationTokenSource();
        var queries = Enumerable.Range(0, Share + 1).Select(_ => RunEndless(Shop, left.Token)).ToList();
        await Eventually.Holds(() => _scheduler.LongQueries.CountWaiting(Shop) == 1);

        await left.CancelAsync();

        await Assert.AllAsync(queries, query => Assert.ThrowsAnyAsync<OperationCanceledException>(() => query));
        await AssertAllSeatsAreFree();
    }

    [Fact]
    public async Task A_long_query_ends_at_the_limit_of_the_WAL_and_the_next_one_begins_after_its_restart_without_further_writes()
    {
        using var reader = _world.Data.Readers.TryEnter(isLong: true, Patient)!;
        using var snapshot = SqliteConnections.OpenReader(_world.Data.Database);
        snapshot.Run("BEGIN; SELECT * FROM applied");
        var query = RunEndless(Shop, Cancelled);
        await Eventually.Holds(() => Volatile.Read(ref _longQueries) == 1);
        var entries = 0;
        while (!reader.MustEnd)
        {
            await _world.Save(StoreWorld.CommandEntry(1, ++entries, StoreWorld.Put("d", new string('x', 200_000))));
        }

        Assert.Equal(QueryStop.Disk, await query);
        Assert.InRange(entries * 200_000L, MaxWal / 2, MaxWal + (1 << 20));
        Assert.Null(_world.Data.Readers.TryEnter(isLong: true, Patient));
        var next = RunEndless(Shop, Cancelled);
        snapshot.Run("COMMIT");
        reader.Dispose();

        await Eventually.Holds(() => Volatile.Read(ref _longQueries) == 2);
        _end.SetResult();
        Assert.Null(await next);
    }

    [Fact]
    public void A_closed_gate_admits_only_queries_that_end_before_a_long_one_inside()
    {
        var gate = _world.Data.Readers;
        var inside = gate.TryEnter(isLong: true, Deadline.After(TimeSpan.FromHours(1)))!;
        Assert.False(gate.Close(copying: TimeSpan.Zero));

        Assert.Null(gate.TryEnter(isLong: true, Deadline.After(TimeSpan.FromHours(2))));
        Assert.IsType<GateReader>(gate.TryEnter(isLong: true, Patient)).Dispose();
        Assert.IsType<GateReader>(gate.TryEnter(isLong: false, Deadline.After(TimeSpan.FromHours(2)))).Dispose();
        inside.Dispose();
        Assert.Null(gate.TryEnter(isLong: false, Patient));
    }

    [Fact]
    public void A_closed_gate_admits_the_queries_that_end_while_the_checkpoint_still_copies()
    {
        var gate = _world.Data.Readers;
        gate.Close(copying: TimeSpan.FromSeconds(11));

        Assert.True(gate.AdmitsBriefQueries);
        Assert.IsType<GateReader>(gate.TryEnter(isLong: false, Patient)).Dispose();
        Assert.IsType<GateReader>(gate.TryEnter(isLong: true, Deadline.After(TimeSpan.FromSeconds(5)))).Dispose();
        Assert.Null(gate.TryEnter(isLong: true, Deadline.After(TimeSpan.FromSeconds(60))));

        gate.Close(copying: TimeSpan.FromMilliseconds(100));
        Assert.False(gate.AdmitsBriefQueries);
        Assert.Null(gate.TryEnter(isLong: false, Patient));
    }

    [Fact]
    public async Task A_query_with_little_time_goes_on_without_a_seat_among_the_long_ones()
    {
        using var all = await _scheduler.LongQueries.Take(ClientId.OfKey("other"), _scheduler.LongQueries.Seats, Cancelled);
        var query = Runner.Run(Shop, Patient, pause => Work(pause, TimeSpan.FromMilliseconds(750)), Cancelled).AsTask();

        await Eventually.Holds(() => Volatile.Read(ref _longQueries) == 1 || query.IsCompleted);
        _end.SetResult();

        Assert.Null(await query);
    }

    [Fact]
    public async Task A_query_keeps_a_brief_seat_that_nobody_needs_for_a_second()
    {
        using var all = await _scheduler.LongQueries.Take(ClientId.OfKey("other"), _scheduler.LongQueries.Seats, Cancelled);
        var watch = Stopwatch.StartNew();

        var stop = await Runner.RunOnce(Shop, Patient, pause => Work(pause, Eventually.Limit));

        Assert.Equal(QueryStop.Busy, stop);
        Assert.InRange(watch.Elapsed, TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
    }

    [Fact]
    public async Task A_wait_without_a_time_limit_loses_no_turn()
    {
        var turns = _scheduler.Reads.Turns;
        var all = await turns.Take(Shop, turns.Seats, Cancelled);
        var waiting = turns.TryTake(Shop, 1, TimeSpan.MaxValue, Cancelled).AsTask();

        all.Dispose();

        (await waiting)!.Dispose();
        await AssertAllSeatsAreFree();
    }

    private async Task AssertAllSeatsAreFree()
    {
        Assert.True(_world.Data.Readers.IsEmpty);
        foreach (var limiter in (FairLimiter[])[_scheduler.Reads.Turns, _scheduler.BriefQueries, _scheduler.LongQueries])
        {
            Assert.NotNull(await limiter.TryTake(Shop, limiter.Seats, TimeSpan.Zero, Cancelled));
        }
    }

    private Task<QueryStop?> RunEndless(ClientId client, CancellationToken cancelled) =>
        Runner.Run(client, Patient, pause => Work(pause, Eventually.Limit), cancelled).AsTask();

    /// <summary>Counts a query as long when it has had turns for more than a second.</summary>
    private QueryStop? Work(QueryPause pause, TimeSpan left)
    {
        for (var turns = 1; !_end.Task.Wait(100, Cancelled); turns++)
        {
            if (pause(left) is { } stop)
            {
                return stop;
            }

            Interlocked.Add(ref _longQueries, turns == 11 ? 1 : 0);
        }

        return null;
    }
}
