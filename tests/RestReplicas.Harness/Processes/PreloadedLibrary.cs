namespace RestReplicas.Harness.Processes;

/// <summary>A small library that stands between a replica and the C library, compiled when a test first needs it.</summary>
/// <param name="source">Below this folder.</param>
internal sealed class PreloadedLibrary(string source)
{
    private readonly Lazy<Task<string>> _file = new(() => Compile(source));

    /// <summary>The path of the compiled library.</summary>
    public Task<string> Compiled
    {
        get
        {
            Needs.Linux("preload a library");
            return _file.Value;
        }
    }

    /// <summary>Before the replica starts.</summary>
    public async Task PreloadInto(ReplicaProcess node) => node.Preload(await Compiled);

    private static async Task<string> Compile(string source)
    {
        var library = Path.Combine(AppContext.BaseDirectory, Path.GetFileNameWithoutExtension(source) + ".so");
        var compiled = $"{library}.{Environment.ProcessId}";
        source = Path.Combine(Programs.Repository, "tests/RestReplicas.Harness", source);
        await Shell.Do(Needs.Program("gcc"), $"-shared -fPIC -Wall -Wextra -Werror -O -o {compiled} {source} -ldl");
        File.Move(compiled, library, overwrite: true); // another run may have it loaded
        return library;
    }
}
