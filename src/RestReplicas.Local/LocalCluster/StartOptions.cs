using RestReplicas.Operations.Common;

namespace RestReplicas.Local.LocalCluster;

/// <summary>The validated options for starting clusters.</summary>
/// <param name="Redis">Where the Redis for the leases is, as host:port; or <see cref="OwnRedis"/>, or <see cref="NoRedis"/>.</param>
internal sealed record StartOptions(int Clusters, int Replicas, int Port, string Redis, string Data, bool Fresh)
{
    public const int MaxReplicas = 9;

    /// <summary>The default data directory, relative to the current one.</summary>
    public const string DefaultData = "data";

    public const string OwnRedis = "auto";
    public const string NoRedis = CommandOption.NoRedis;

    /// <summary>The difference between the ports of one cluster and those of the next: 8081 and 8181.</summary>
    private const int ClusterOffset = 100;

    /// <summary>The first cluster has the same name, ports and files as if it were the only one, so that it keeps its data.</summary>
    public IReadOnlyList<ClusterPlan> Plans { get; } =
    [
        new ClusterPlan("restreplicas", Port, Data, Replicas, IsAlone: Clusters == 1),
        .. Enumerable.Range(1, Clusters - 1)
            .Select(i => (Name: $"restreplicas-{i + 1}", Port: Port + (i * ClusterOffset)))
            .Select(next => new ClusterPlan(next.Name, next.Port, Path.Combine(Data, next.Name), Replicas, IsAlone: false)),
    ];
}

/// <summary>One cluster on this machine.</summary>
/// <param name="Port">The public port of its first replica; the others follow it.</param>
/// <param name="IsAlone">Whether this is the only cluster.</param>
internal sealed record ClusterPlan(string Name, int Port, string Data, int Replicas, bool IsAlone)
{
    /// <summary>The difference between peer ports and public ports: 9081 and 8081.</summary>
    private const int PeerOffset = 1000;

    public string SecretFile => Path.Combine(Data, "cluster-secret");

    public IReadOnlyList<Member> Members { get; } =
    [
        .. Enumerable.Range(0, Replicas).Select(i =>
        {
            var name = $"n{i + 1}";
            var title = IsAlone ? name : $"{name} of {Name}";
            return new Member(name, title, Port + i, Port + i + PeerOffset, Path.Combine(Data, name));
        }),
    ];
}

/// <summary>One replica on this machine.</summary>
/// <param name="Title">Its name in messages, with that of its cluster if there are several.</param>
internal sealed record Member(string Name, string Title, int Port, int PeerPort, string Directory)
{
    /// <summary>The address for clients. Always 127.0.0.1, because for browsers "localhost" is a different origin.</summary>
    public string Url => $"http://127.0.0.1:{Port}";

    public string PeerUrl => $"http://127.0.0.1:{PeerPort}";

    public string Log => Directory + ".log";
}
