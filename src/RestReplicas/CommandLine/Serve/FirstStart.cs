using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine.Serve;

/// <summary>Tells somebody who starts a node without any of its settings which commands work.</summary>
internal static class FirstStart
{
    private static readonly string[] RequiredSettings = ["Node:Name", "Node:PublicUrl", "Node:PeerUrl", "Node:DataDirectory"];
    private static readonly int[] Nodes = [1, 2, 3];

    public static bool HasNodeSettings(IConfiguration configuration) =>
        RequiredSettings.Any(key => configuration[key] is not null) || configuration.GetSection("Cluster:Voters").GetChildren().Any();

    public static string Advice(Invocation invocation)
    {
        // The server's own program cannot run a local cluster, and is rarely started from its own folder.
        var isTool = invocation != Invocation.Direct;
        var start = isTool ? invocation.Start : $"dotnet {ShellWord.Of(Path.Combine(AppContext.BaseDirectory, "RestReplicas.dll"))}";
        var local = isTool ? invocation.Program : "dotnet run --project src/RestReplicas.Local";
        return $"""
            Nothing was started. This command runs one node, which needs these settings:
            {string.Join(", ", RequiredSettings)} and Cluster:Voters. --help explains them.

            To try three nodes, with a substitute for Redis, run this{(isTool ? "" : " in the repository's top folder")}:

              {local}

            To run three plain instances with your own Redis at 127.0.0.1:6379, run each of these in its own terminal:

              {string.Join($"{Environment.NewLine}{Environment.NewLine}  ", Nodes.Select(node => $"{start} {SettingsOf(node)}"))}

            Then open http://127.0.0.1:8081/.
            """;
    }

    /// <summary>Returns one line, because each shell has its own way to continue a line.</summary>
    private static string SettingsOf(int node) =>
        $"--Node:Name=n{node} --Node:PublicUrl=http://127.0.0.1:808{node} --Node:PeerUrl=http://127.0.0.1:908{node} "
        + $"--Node:DataDirectory=data/plain/n{node} --Lease:Redis:0=127.0.0.1:6379 "
        + string.Join(' ', Nodes.Select(voter => $"--Cluster:Voters:n{voter}=http://127.0.0.1:908{voter}"));
}
