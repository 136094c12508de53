using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Deployment;

/// <summary>The arguments of a deployment, and its ways to the cluster.</summary>
internal sealed record DeploymentSetup(ClusterFolder Folder, ProgramFile Program, TextWriter Output)
{
    /// <summary>Opens the connection to a node's machine.</summary>
    public required Func<string, IMachineConnection> Connect { get; init; }

    /// <summary>Asks the user for the password of <c>sudo</c> on a node's machine.</summary>
    public required Func<string, Task<string>> AskPassword { get; init; }

    /// <summary>
    /// Makes a node a voter, or returns why a voter must get new settings first. Only this step needs the nodes' public ports.
    /// </summary>
    public required Func<string, Task<string?>> GrantVote { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Whether the folder may undo what the machines have.</summary>
    public bool Replaces { get; init; }

    /// <summary>The time in which the first nodes of a new cluster become ready after the last.</summary>
    public TimeSpan ReadyLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The time in which a new disk gets its vote, after its node's <c>Replication:ReplaceAfter</c>.</summary>
    public TimeSpan VoteLimit { get; init; } = TimeSpan.FromSeconds(90);
}
