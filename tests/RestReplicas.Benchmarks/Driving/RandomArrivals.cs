namespace RestReplicas.Benchmarks.Driving;

/// <summary>
/// Requests of users who do not wait for each other: they are due at random times, with a fixed mean rate (a Poisson process). A latency
/// counts from the time when its request was due, so a stall also delays the requests that find no free connection.
/// </summary>
internal sealed record RandomArrivals(Exchange Exchange, int PerSecond) : ILoad
{
    /// <summary>The time in which the connections' threads start.</summary>
    private static readonly TimeSpan Lead = TimeSpan.FromMilliseconds(50);

    public async Task<Driven> Drive(
        Uri member, int connections, TimeSpan time, CancellationToken cancelled, bool check = false, Func<double>? cpu = null)
    {
        var due = DrawTimes(time);
        var latencies = new float[due.Count];
        var taken = -1;
        var clock = Stopwatch.StartNew();
        await Loops.Run(member, connections, Begin, cancelled);
        cancelled.ThrowIfCancellationRequested();
        var sorted = latencies.Order().ToList();
        return new(sorted.Count, time.TotalSeconds, Loops.Percentile(sorted, 0.5), Loops.Percentile(sorted, 0.99), Errors: 0, Refusal: "");

        Func<bool> Begin(Connection connection, int loop)
        {
            var template = new Template(Exchange, member);
            return () =>
            {
                var number = Interlocked.Increment(ref taken);
                if (number >= due.Count)
                {
                    return false;
                }

                var request = template.For(Random.Shared.Next(Samples.Keys));
                PreciseWait.Sleep(due[number] - clock.Elapsed);
                connection.Ask(request);
                latencies[number] = (float)(clock.Elapsed - due[number]).TotalMilliseconds;
                return true;
            };
        }
    }

    private List<TimeSpan> DrawTimes(TimeSpan time)
    {
        List<TimeSpan> times = [];
        for (var at = Lead; at < Lead + time; at += TimeSpan.FromSeconds(-Math.Log(1 - Random.Shared.NextDouble()) / PerSecond))
        {
            times.Add(at);
        }

        return times;
    }
}
