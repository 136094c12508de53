namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>The kinds of accident that one world has. Each excuses some outcomes, so most worlds have only a few.</summary>
[Flags]
internal enum Accidents
{
    None = 0,

    /// <summary>Restored copies run beside their original, and clusters are created again under their old name.</summary>
    Copies = 1,
    WrongClocks = 2,

    /// <summary>Files vanish or are damaged.</summary>
    LostFiles = 4,

    /// <summary>The location is full, or does not answer.</summary>
    Outages = 8,
    ChangedKeys = 16,
    EarlierRelease = 32,

    /// <summary>All machines of a cluster are put back to a snapshot, and work goes on.</summary>
    RolledBackDisks = 64,
    WrongClockOfRecover = 128,
}
