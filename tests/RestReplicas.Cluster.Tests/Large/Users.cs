namespace RestReplicas.Cluster.Tests.Large;

/// <summary>Writes 200 times a second, without waiting for earlier writes. A latency counts from the time when its write was due.</summary>
internal sealed class Users(Orders orders)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentBag<TimeSpan> _latencies = [];

    public ConcurrentBag<string> Failures { get; } = [];

    public TimeSpan Longest => _latencies.Max();

    public TimeSpan P99 => _latencies.Order().ElementAt((int)(_latencies.Count * 0.99));

    public async Task WriteBeside(Task step)
    {
        var watch = Stopwatch.StartNew();
        var writes = new List<Task>();
        using var timer = new PeriodicTimer(Interval);
        var due = TimeSpan.Zero;
        do
        {
            for (; due <= watch.Elapsed; due += Interval)
            {
                writes.Add(Write(watch, due));
            }

            writes.RemoveAll(write => write.IsCompletedSuccessfully);
        }
        while (!step.IsCompleted && await timer.WaitForNextTickAsync());

        await Task.WhenAll([step, .. writes]);
    }

    private async Task Write(Stopwatch watch, TimeSpan due)
    {
        try
        {
            if (await orders.ReplaceAny() is { IsSuccess: false } refusal)
            {
                Failures.Add(refusal.Text);
            }
        }
        catch (HttpRequestException e)
        {
            Failures.Add(e.Message);
        }

        _latencies.Add(watch.Elapsed - due);
    }
}
