namespace RestReplicas.Operations.Common;

/// <summary>The commands with which this program and its users start it.</summary>
internal static class ProgramPaths
{
    public const string Assembly = "RestReplicas.Local";

    /// <summary>The command that starts this program again: its executable, or the dotnet host with the path of its assembly.</summary>
    public static IReadOnlyList<string> Self { get; } = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Path.Combine(AppContext.BaseDirectory, $"{Assembly}.dll")]
        : [Environment.ProcessPath!];

    /// <summary>The command with which the user runs this program: installed, or from its repository.</summary>
    public static string Command { get; } = File.Exists(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", $"{Assembly}.csproj"))
        ? $"dotnet run --project src/{Assembly} --"
        : "restreplicas";

    /// <summary>Whether the program's folder has its own .NET.</summary>
    public static bool IsSelfContained => File.Exists(Path.Combine(AppContext.BaseDirectory, "System.Private.CoreLib.dll"));

    /// <summary>A single file unpacks itself into another folder. The image's program is self-contained, but started by dotnet.</summary>
    public static bool IsSingleFile =>
        IsSelfContained
        && Self is [_]
        && Path.GetDirectoryName(Environment.ProcessPath) != Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);

    /// <summary>The end of a <c>cluster deploy</c> command. Only a single file can deploy itself.</summary>
    public static string DeployedProgram => IsSingleFile ? "" : " --program SINGLE_FILE_FOR_LINUX";
}
