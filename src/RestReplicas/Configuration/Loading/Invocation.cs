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
