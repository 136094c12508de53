namespace RestReplicas.Harness.Processes;

/// <summary>The programs of tests/package.json, which tests/run installs.</summary>
internal static class NodeTool
{
    /// <summary>They talk to the service, and to nobody else.</summary>
    private static readonly Dictionary<string, string?> Quiet = new()
    {
        ["CI"] = "true",
        ["NO_COLOR"] = "1",
        ["REDOCLY_TELEMETRY"] = "off",
        ["REDOCLY_SUPPRESS_UPDATE_NOTICE"] = "true",
    };

    public static string Modules => Needs.Installed(Path.Combine(Programs.Repository, "tests", "node_modules"), "tests/package.json");

    /// <param name="name">As npm links it.</param>
    /// <param name="folder">Where it works.</param>
    public static Task<(int Code, string Output)> Run(string name, string folder, params string[] arguments)
    {
        var program = Needs.Installed(Path.Combine(Modules, ".bin", name), name);
        return Node(folder, [program, .. arguments]);
    }

    public static Task<(int Code, string Output)> Node(string folder, params string[] arguments) =>
        Cli.Run([Needs.Program("node"), .. arguments], Quiet, folder);
}
