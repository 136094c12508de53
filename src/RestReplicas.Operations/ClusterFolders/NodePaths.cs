namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The rules for paths in the nodes' settings. Nodes run on Linux, unless all of them run on this computer.</summary>
/// <param name="IsAbsolute">Whether a path is absolute for the nodes.</param>
internal sealed partial record NodePaths(Func<string, bool> IsAbsolute)
{
    /// <summary>Follows a path for which <see cref="IsForeign"/> is true.</summary>
    public const string ForeignReason = "is a Windows path, but the nodes do not run on Windows.";

    public static readonly NodePaths Linux = new(path => path.StartsWith('/'));

    private static readonly NodePaths ThisComputer = new(Path.IsPathRooted);

    public static NodePaths Of(IEnumerable<NodeDescription> nodes) => Of(nodes, ThisComputer);

    /// <param name="local">The rules of this computer.</param>
    public static NodePaths Of(IEnumerable<NodeDescription> nodes, NodePaths local) =>
        nodes.All(node => node is { Endpoint.IsLoopback: true, Ssh: null }) ? local : Linux;

    /// <summary>Whether a path is absolute only on Windows. A node would take it for a relative path, and use its own disk.</summary>
    public bool IsForeign(string path) => WindowsRoot().IsMatch(path) && !IsAbsolute(path);

    [GeneratedRegex(@"\A(?:[A-Za-z]:[/\\]|\\)")]
    private static partial Regex WindowsRoot();
}
