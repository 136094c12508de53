namespace RestReplicas.Benchmarks;

/// <summary>What the figures were taken on.</summary>
internal static class Machine
{
    /// <summary>The share of the processors' time that other programs may take before a benchmark.</summary>
    private const double MaxBusyShare = 0.1;

    private const int MaxIdleChecks = 60;

    public static string InWords => string.Create(
        CultureInfo.InvariantCulture,
        $"RestReplicas {Build}. {Model}, {Environment.ProcessorCount} processors, {Environment.OSVersion.VersionString}, "
        + $".NET {Environment.Version}, {DateTime.UtcNow:yyyy-MM-dd}.");

    private static string? Build => FileVersionInfo.GetVersionInfo(Programs.Replica).ProductVersion?.Split('+')[0];

    private static string Model =>
        File.ReadLines("/proc/cpuinfo")
            .Where(l => l.StartsWith("model name", StringComparison.Ordinal))
            .Select(l => l.Split(':', 2)[1].Trim())
            .FirstOrDefault("unknown processor");

    /// <summary>Waits for a second without other work, which slows stores by different amounts. Refuses after a minute.</summary>
    public static async Task WaitUntilIdle(CancellationToken cancelled)
    {
        for (var check = 0; check < MaxIdleChecks; check++)
        {
            var before = ProcessorTicks();
            await Task.Delay(TimeSpan.FromSeconds(1), cancelled);
            var after = ProcessorTicks();
            var busy = 1 - ((after.Idle - before.Idle) / (after.All - before.All));
            if (busy <= MaxBusyShare)
            {
                return;
            }

            Console.WriteLine($"Waiting for an idle machine: its processors are {busy:P0} busy");
        }

        throw new Refusal("The machine is busy, so nothing was measured. End the other programs, and try again.");
    }

    /// <summary>The first line of <c>/proc/stat</c> has user, nice, system, idle, iowait, irq and softirq (proc(5)).</summary>
    private static (double Idle, double All) ProcessorTicks()
    {
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ticks = Array.ConvertAll(fields[1..8], text => double.Parse(text, CultureInfo.InvariantCulture));
        return (ticks[3], ticks.Sum());
    }
}
