namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>A client that costs much.</summary>
/// <param name="Load">Loads the leader until it is cancelled.</param>
internal sealed record CostlyClient(string Name, string Text, Func<ReplicaProcess, CancellationToken, Task> Load)
{
    /// <summary>Files that each node may open; null: as many as this process.</summary>
    public int? Files { get; init; }

    /// <summary>Whether the load goes to a follower, and followers forward.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>The requests that each ordinary client sends in turn, given its number.</summary>
    public Func<int, OrdinaryRequest[]> Others { get; init; } = _ => [new("POST", "/v1/orders", """{"item":"pencil","count":12}""")];

    /// <summary>Before the load, for example to write documents.</summary>
    public Func<ReplicaProcess, Task> Prepare { get; init; } = _ => Task.CompletedTask;

    /// <summary>Returns a table of the load's own responses, after the run; null if they do not matter.</summary>
    public Func<string>? Report { get; init; }
}

internal sealed record OrdinaryRequest(string Method, string Path, string? Json = null);
