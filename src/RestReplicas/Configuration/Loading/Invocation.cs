using Microsoft.Extensions.Configuration.Json;
using Microsoft.Extensions.Configuration.Memory;

namespace RestReplicas.Configuration.Loading;

/// <summary>The commands with which an operator starts this server. They differ if the server is a part of another program.</summary>
/// <param name="Program">The command that a shell runs, for the examples in the help.</param>
/// <param name="Start">The command that starts a node.</param>
/// <param name="SettingsFile">
/// The operator's settings file, which need not exist. It overrides the one beside this program; the environment and the command line
/// override both.
/// </param>
public sealed record Invocation(string Program, string Start, string? SettingsFile)
{
    private const string DirectProgram = "dotnet RestReplicas.dll";

    public static readonly Invocation Direct = new(DirectProgram, DirectProgram, null);

    /// <summary>Settings that replace those of <see cref="SettingsFile"/>, such as its paths if it is in another folder.</summary>
    public IReadOnlyDictionary<string, string?> Overrides { get; init; } = new Dictionary<string, string?>();

    public string Help => $"""
        Runs one node of a cluster until it gets SIGTERM or Ctrl-C.

          {Start} --Section:Key=value ...
          {Program} backups --help
          {Program} recover --help
          {Program} open --help
          {Program} key create --help
          {Program} --version

        Settings come from these places, and each overrides those above it:
          {Path.Combine(AppContext.BaseDirectory, "appsettings.json")}, which has every setting with its unit, range and default
          {SettingsFile ?? "appsettings.{environment}.json beside it"}
          environment variables: Node__Name=n1
          the command line: --Node:Name=n1

        A node needs a name, its addresses, a directory and the first voters. A cluster of one node:

          {Start} --Node:Name=n1 --Node:PublicUrl=http://127.0.0.1:8081 --Node:PeerUrl=http://127.0.0.1:9081 \
            --Node:DataDirectory=data/n1 --Cluster:Voters:n1=http://127.0.0.1:9081
        """;

    /// <summary>Replaces the name of the program in a text for operators.</summary>
    public string Adapt(string text) => text.Replace(DirectProgram, Program, StringComparison.Ordinal);

    /// <summary>Adds the operator's settings file, if it exists, after the last JSON file of the configuration.</summary>
    public void AddSettings(IConfigurationBuilder configuration)
    {
        if (File.Exists(SettingsFile))
        {
            // Read the file only once. To watch it, .NET would watch the file's folder with all subfolders, perhaps including the data.
            var source = new JsonConfigurationSource { Path = Path.GetFullPath(SettingsFile), ReloadOnChange = false };
            source.ResolveFileProvider();
            var lastFile = configuration.Sources.OfType<JsonConfigurationSource>().Last();
            var index = configuration.Sources.IndexOf(lastFile) + 1;
            configuration.Sources.Insert(index, source);
            if (Overrides.Count > 0)
            {
                configuration.Sources.Insert(index + 1, new MemoryConfigurationSource { InitialData = Overrides });
            }
        }
    }
}
