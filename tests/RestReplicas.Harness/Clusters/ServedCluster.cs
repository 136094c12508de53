namespace RestReplicas.Harness.Clusters;

/// <summary>One cluster for all that use the service from outside, as its users do, and break nothing.</summary>
public class ServedCluster : IAsyncLifetime
{
    public ServedCluster()
        : this(new() { HasStableLeader = true })
    {
    }

    private protected ServedCluster(ClusterShape shape) => Cluster = new(shape);

    internal TestCluster Cluster { get; }

    /// <summary>For files that the tools read and write.</summary>
    public string Folder { get; } = TemporaryFolders.CreateFolder().FullName;

    public IReadOnlyList<Uri> Urls => [.. Cluster.Nodes.Select(n => new Uri(n.Url))];

    /// <summary>An OpenAPI document as a node serves it now, in a file.</summary>
    public async Task<string> SaveOpenApiDocument(string name = "swagger.json")
    {
        var file = Path.Combine(Folder, name);
        var stop = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(file, await Cluster.Nodes[0].Http.GetStringAsync($"/swagger/v1/{name}", stop), stop);
        return file;
    }

    /// <summary>Which of the nodes leads is not for long: leadership may move between tests.</summary>
    internal async Task<(ReplicaProcess Leader, ReplicaProcess Follower)> Roles()
    {
        var leader = await Cluster.Leader();
        return (leader, Cluster.Nodes.First(n => n != leader));
    }

    /// <summary>Writes a document through the current leader.</summary>
    internal async Task Put(string path, string json)
    {
        using var answer = await Cluster.Put(path, json);
    }

    public async ValueTask InitializeAsync() => await Cluster.Start();

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await Cluster.End(showLogs: false);
        TemporaryFolders.Delete(Folder);
    }
}
