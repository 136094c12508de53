using System.Reflection;

namespace RestReplicas.Harness;

/// <summary>Where the programs of this build are. <see cref="Needs"/> finds all others.</summary>
internal static class Programs
{
    public static string DotNet { get; } =
        Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet"));

    /// <summary>Compiled ahead of time, for the projects that import ProcessTests.props.</summary>
    public static string Replica => (string?)AppContext.GetData("RestReplicas.Harness.CompiledServer") ?? Built("RestReplicas");

    public static string Local => Built("RestReplicas.Local");

    public static string Garnet => Built("RestReplicas.Harness.Garnet");

    public static string Repository => Path.GetFullPath(Built("Repository"));

    private static string Built(string key) =>
        typeof(Programs).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == key).Value!;
}
