namespace RestReplicas.Tests.Common;

/// <summary>The tests that <c>dotnet test</c> runs without a filter. They need only the SDK. <c>tests/run</c> has the rest.</summary>
internal static class QuickRun
{
    /// <summary>The patterns of class names that quick-run.txt includes.</summary>
    public static IEnumerable<string> Included => Lines.Where(line => line[0] != '-');

    /// <summary>The patterns that it excludes, without their minus signs.</summary>
    public static IEnumerable<string> Excluded => Lines.Where(line => line[0] == '-').Select(line => line[1..]);

    /// <summary>Whether this process is part of the quick run.</summary>
    public static bool IsOn { get; private set; }

    private static IEnumerable<string> Lines =>
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "quick-run.txt")).Where(line => line.Length > 0 && line[0] != '#');

    /// <summary>Whether <c>dotnet test</c> has started this process without any filter. An editor selects tests itself.</summary>
    public static bool IsAskedFor(string[] arguments) =>
        arguments.Contains("dotnettestcli") && !arguments.Any(argument => argument.StartsWith("--filter-", StringComparison.Ordinal));

    /// <summary>Adds the filters of the quick run to a test project's arguments, if they ask for it.</summary>
    /// <param name="variables">Environment variables that shorten the project's simulations. A user's own values take precedence.</param>
    public static string[] Select(string[] arguments, params (string Name, string Value)[] variables)
    {
        IsOn = IsAskedFor(arguments);
        if (!IsOn)
        {
            return arguments;
        }

        foreach (var (name, value) in variables)
        {
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name) ?? value);
        }

        return
        [
            .. arguments,
            "--filter-class", typeof(QuickRunTests).FullName!, .. Included,
            "--filter-not-class", .. Excluded,
            "--filter-not-trait", "Speed=Slow",
        ];
    }
}
