namespace RestReplicas.Benchmarks.Quotas;

/// <summary>The life of one cluster: its start, two periods of steady writes, a burst, and the death of its leader.</summary>
internal sealed class QuotaRun(HttpStore store, PatientClient client, TimeSpan period, CancellationToken cancelled)
{
    public const int WritesPerSecond = 20;

    private const int BurstConnections = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1.0 / WritesPerSecond);
    private static readonly TimeSpan BurstTime = TimeSpan.FromSeconds(20);

    /// <summary>The time for followers to catch up after the burst.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(2);

    /// <summary>The words with which RestReplicas and etcd log that a leader has lost its majority.</summary>
    private static readonly string[] LostMajority = ["no majority answered", "quorum is not active"];

    private readonly Dictionary<QuotaRow, double> _figures = [];

    public async Task<Dictionary<QuotaRow, double>> Measure()
    {
        await store.StartAll();
        Record(QuotaRow.Start, (await TimeOf(() => client.Write(cancelled))).TotalSeconds);
        Record(QuotaRow.Longest, (await WriteSteadily()).Max().TotalSeconds);
        var latencies = (await WriteSteadily()).Order().ToList();
        Record(QuotaRow.Percentile, latencies[(int)(latencies.Count * 0.99)].TotalMilliseconds);
        Record(QuotaRow.Burst, await WriteBurst());
        await Task.Delay(Rest, cancelled);
        Record(QuotaRow.LostMajorities, CountLostMajorities());
        await store.Process(await store.Leader(cancelled)).Kill();
        Record(QuotaRow.Failover, (await TimeOf(WaitForNextWrite)).TotalSeconds);
        return _figures;
    }

    private static async Task<TimeSpan> TimeOf(Func<Task> action)
    {
        var start = Stopwatch.GetTimestamp();
        await action();
        return Stopwatch.GetElapsedTime(start);
    }

    private void Record(QuotaRow row, double value)
    {
        _figures[row] = value;
        Console.WriteLine($"  {row.Title}: {row.ToText(value)}");
    }

    /// <summary>Returns the latencies of writes that do not wait for each other.</summary>
    private async Task<TimeSpan[]> WriteSteadily()
    {
        client.Member = store.Urls[await store.Leader(cancelled)];
        List<Task<TimeSpan>> writes = [];
        using var timer = new PeriodicTimer(Interval);
        while (writes.Count < period / Interval)
        {
            await timer.WaitForNextTickAsync(cancelled);
            writes.Add(TimeOf(() => client.Write(cancelled)));
        }

        return await Task.WhenAll(writes);
    }

    /// <summary>Returns the writes a second.</summary>
    private async Task<double> WriteBurst()
    {
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, BurstConnections).Select(_ => WriteUntilEnd()));
        return counts.Sum() / watch.Elapsed.TotalSeconds;

        async Task<int> WriteUntilEnd()
        {
            var count = 0;
            for (; watch.Elapsed < BurstTime; count++)
            {
                await client.Write(cancelled);
            }

            return count;
        }
    }

    /// <summary>Sends writes until one is acknowledged. A member may hold an early one until it times out, and serve a later one.</summary>
    private async Task WaitForNextWrite()
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        List<Task> writes = [];
        while (!writes.Exists(write => write.IsCompleted))
        {
            writes.Add(client.Write(done.Token));
            await Task.WhenAny([.. writes, Task.Delay(2 * Interval, cancelled)]);
        }

        await writes.First(write => write.IsCompleted);
        await done.CancelAsync();
    }

    private int CountLostMajorities() => Enumerable.Range(0, store.Members)
        .SelectMany(member => store.Process(member).Output)
        .Count(line => LostMajority.Any(words => line.Contains(words, StringComparison.Ordinal)));
}
