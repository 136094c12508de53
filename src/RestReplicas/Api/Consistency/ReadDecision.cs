namespace RestReplicas.Api.Consistency;

/// <summary>The next step of a read. <see cref="Serve"/>, <see cref="Forward"/> and <see cref="Refuse"/> end it on this node.</summary>
public enum ReadStep
{
    Serve,

    /// <summary>Let the leader answer, and refuse the read if no leader can be asked.</summary>
    Forward,
    Refuse,

    /// <summary>Ask the leader for its commit index, which a majority confirms, and apply the log up to there.</summary>
    Ask,

    /// <summary>Like <see cref="Ask"/>, within <c>Reads:CatchUp</c>.</summary>
    AskBriefly,

    /// <summary>Wait until the state meets the requirements.</summary>
    Wait,

    /// <summary>Like <see cref="Wait"/>, within the rest of <c>Reads:CatchUp</c>.</summary>
    WaitBriefly,
    WaitForLeader,

    /// <summary>Append an entry, because the read needs the next position, which an idle cluster would never reach.</summary>
    WaitForNextEntry,

    /// <summary>Wait until no write can get a time before the restore point.</summary>
    WaitForRestorePoint,
}

/// <summary>The reason why a node does not serve a read.</summary>
public enum ReadObstacle
{
    None,
    NoData,
    Damaged,
    NoLeader,
    NotConfirmed,
    TooStale,
    WriteLost,
}

internal readonly record struct ReadDecision(ReadStep Step, ReadObstacle Obstacle = ReadObstacle.None);
