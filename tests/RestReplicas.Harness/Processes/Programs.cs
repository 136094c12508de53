using System.Reflection;

namespace RestReplicas.Harness.Processes;

/// <summary>Where the programs of this build are. <see cref="Needs"/> finds all others.</summary>
internal static class Programs
{
    public static string DotNet { get; } =
        Needs.Program(Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet")));

    public static string Replica => Compiled("RestReplicas");

    public static string Local => Compiled("RestReplicas.Local");

    /// <summary>The folder of the tool's own build, without the server's other files.</summary>
    public static string LocalBuild => Path.GetDirectoryName(Built("RestReplicas.Local"))!;

    public static string Garnet => Built("RestReplicas.Harness.Garnet");

    public static string Repository => Path.GetFullPath(Built("Repository"));

    /// <summary>The program is compiled ahead of time for the projects that import ProcessTests.props.</summary>
    private static string Compiled(string name) =>
        AppContext.GetData("RestReplicas.Harness.CompiledServer") is string folder ? $"{folder}{name}.dll" : Built(name);

    private static string Built(string key) =>
        typeof(Programs).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == key).Value!;
}
