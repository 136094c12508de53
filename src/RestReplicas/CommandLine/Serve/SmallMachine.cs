namespace RestReplicas.CommandLine.Serve;

/// <summary>Adapts .NET to a machine or a container with at most one processor. With more processors, it changes nothing.</summary>
internal static class SmallMachine
{
    /// <summary>By default, the pool begins with a thread for each processor, and one slow request would delay all heartbeats.</summary>
    private const int MinPoolThreads = 4;

    /// <summary>The switch by which the build says that nearly all code is compiled ahead (Composite.targets).</summary>
    private const string CompositeSwitch = "RestReplicas.IsComposite";

    /// <summary>
    /// .NET spends idle processors on speed: it compiles hot code a second time, and lets threads spin for work. Under a quota, that time
    /// is not idle. Once the quota is used up, the system stops all threads for the rest of a tenth of a second.
    /// </summary>
    /// <remarks>With a quarter of a processor, the 99th percentile of a new cluster's writes is 5 ms, and 109 ms without these.</remarks>
    private static readonly Dictionary<string, string> QuotaSettings = new()
    {
        ["DOTNET_PROCESSOR_COUNT"] = "1", // .NET does not see the quota of a parent group
        ["DOTNET_TC_CallCounting"] = "0",
        ["DOTNET_TieredPGO"] = "0",
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
    };

    /// <summary>The variables for which the program restarts itself, with their values; null if it needs none.</summary>
    public static string? QuotaVariables => NeedsQuotaSettings
        ? string.Join(' ', QuotaSettings.Keys.Select(name => $"{name}={Environment.GetEnvironmentVariable(name)}"))
        : null;

    /// <summary>Other builds begin with unoptimized code, which would stay slow.</summary>
    private static bool NeedsQuotaSettings =>
        AppContext.TryGetSwitch(CompositeSwitch, out var isComposite) && isComposite && ProcessorQuota.IsFractional;

    /// <summary>Must be called first, because it may restart the program.</summary>
    public static void Adapt()
    {
        if (Environment.ProcessorCount > 1 && !ProcessorQuota.IsFractional)
        {
            return;
        }

        // The restart keeps the variables that the user has set.
        if (NeedsQuotaSettings && QuotaSettings.Keys.Any(name => Environment.GetEnvironmentVariable(name) is null))
        {
            RuntimeRestart.TryWith(QuotaSettings);
        }

        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinPoolThreads), completions);
    }
}
