namespace RestReplicas.Tests.Common;

/// <summary>Chooses the tiers that <c>dotnet test</c> runs. An editor selects tests itself.</summary>
internal static class TestSelection
{
    /// <summary>Whether this process is part of the quick run, in which randomized tests try fewer cases.</summary>
    public static bool IsQuickRun { get; private set; }

    /// <summary>Tests that depend on time need both processors, so their projects take turns. The quick run has no such tests.</summary>
    public static FileShare SharingOfTimedTests => IsQuickRun ? FileShare.Read : FileShare.None;

    /// <summary>Adds the filters for the tiers to a test project's arguments.</summary>
    /// <param name="quickVariables">Environment variables that shorten the quick run. A user's own values take precedence.</param>
    public static string[] Apply(string[] arguments, params (string Name, string Value)[] quickVariables)
    {
        IsQuickRun = LastTierOf(arguments) == Tier.Quick;
        foreach (var (name, value) in IsQuickRun ? quickVariables : [])
        {
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name) ?? value);
        }

        return [.. arguments, .. FiltersFor(arguments)];
    }

    internal static IEnumerable<string> FiltersFor(string[] arguments) => Enum.GetValues<Tier>()
        .Where(tier => tier > LastTierOf(arguments))
        .SelectMany(tier => (string[])["--filter-not-trait", $"{TierAttribute.Trait}={tier}"]);

    /// <summary>A filter that names tests finds them in every tier. One that only excludes tests starts no run of an hour.</summary>
    private static Tier LastTierOf(string[] arguments)
    {
        var filters = Array.FindAll(arguments, argument => argument.StartsWith("--filter-", StringComparison.Ordinal));
        var selects = Array.Exists(filters, filter => !filter.StartsWith("--filter-not-", StringComparison.Ordinal));
        if (selects || !arguments.Contains("dotnettestcli"))
        {
            return Tier.Extended;
        }

        return filters.Length > 0 ? Tier.Full : Tier.Quick;
    }
}
