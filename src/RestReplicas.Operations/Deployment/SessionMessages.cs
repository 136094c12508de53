using RestReplicas.Api.Cluster;

namespace RestReplicas.Operations.Deployment;

[JsonConverter(typeof(JsonStringEnumConverter<SessionAction>))]
internal enum SessionAction
{
    /// <summary>Takes the node's folder, checks it, and compares it with the installed one.</summary>
    Compare,
    Install,

    /// <summary>Installs only the API keys, which need no restart.</summary>
    InstallKeys,
    ReadStatus,
}

/// <param name="Files">For <see cref="SessionAction.Compare"/>, the files of the node's folder by relative path.</param>
internal sealed record SessionRequest(SessionAction Action, Dictionary<string, byte[]>? Files = null);

/// <summary>The node's status after a request, or the reason why the request has failed.</summary>
internal sealed record SessionReply
{
    public string? Error { get; init; }

    public NodeDifference? Difference { get; init; }

    public bool IsReady { get; init; }

    /// <inheritdoc cref="Replication.Peers.Reports.NodeReport.AwaitsVote"/>
    public bool AwaitsVote { get; init; }

    /// <summary>The node's view of the cluster; null if it gave none.</summary>
    public ClusterBody? Status { get; init; }

    /// <summary>The cluster's level; null if the node gave no status, or has no cluster.</summary>
    public int? Level { get; init; }

    /// <summary>The leader that the node knows.</summary>
    public string? Leader { get; init; }

    /// <summary>Whether the cluster has a level to which <c>finish-upgrade</c> would raise it.</summary>
    public bool HasNextLevel { get; init; }
}

/// <summary>The difference between a machine, and the program and folder that it would get.</summary>
internal sealed record NodeDifference
{
    public required string Version { get; init; }

    /// <summary>The version of the installed program; null if no program is installed, or if it stays the same.</summary>
    public string? ReplacedVersion { get; init; }

    public bool IsInstalled { get; init; }

    public bool IsRunning { get; init; }

    /// <summary>Whether the installation starts or restarts the node.</summary>
    public bool Starts { get; init; }

    public long? Revision { get; init; }

    public long? InstalledRevision { get; init; }

    /// <summary>The record of the last deployment to this machine; null if there was none.</summary>
    public DeploymentRecord? Record { get; init; }

    public bool HasSameRecord { get; init; }

    public bool LacksBackupDirectory { get; init; }

    public IReadOnlyList<string> ChangedFiles { get; init; } = [];

    /// <summary>The names of the changed settings. Values are left out, because they may be secret.</summary>
    public IReadOnlyList<string> ChangedSettings { get; init; } = [];

    /// <summary>A sentence for each kind of change to the API keys.</summary>
    public IReadOnlyList<string> KeyChanges { get; init; } = [];

    /// <summary>The names of the keys that the node would lose, although they are not revoked.</summary>
    public IReadOnlyList<string> LostKeys { get; init; } = [];
}
