namespace RestReplicas.Harness.Processes;

/// <summary>The .NET SDK, and the tools of a folder's dotnet-tools.json, as a developer uses them.</summary>
internal static class DotNetTool
{
    /// <summary>They talk to the service and to NuGet, and to nobody else.</summary>
    private static readonly Dictionary<string, string?> Quiet = new()
    {
        ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "true",
        ["DOTNET_NOLOGO"] = "true",
        ["KIOTA_CLI_TELEMETRY_OPTOUT"] = "true",
        ["KIOTA_OFFLINE_ENABLED"] = "true", // no search for updates
        ["KIOTA_TUTORIAL_ENABLED"] = "false",
    };

    /// <param name="folder">Where it works.</param>
    public static Task<(int Code, string Output)> Run(string folder, params string[] arguments) =>
        Cli.Run([Programs.DotNet, .. arguments], Quiet, folder);
}
