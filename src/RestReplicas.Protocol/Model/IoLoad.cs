namespace RestReplicas.Protocol;

/// <summary>The kinds of work that share a disk's budget (PROTOCOL.md, Slow disks). The numbers are sent to other nodes.</summary>
[Flags]
public enum IoWork
{
    None = 0,
    SmallWrites = 1,
    LargeWrites = 2,
    ClientWrites = SmallWrites | LargeWrites,

    /// <summary>Entries that the leader proposes by itself, such as the removals of expired documents.</summary>
    BackgroundWrites = 4,
    Writes = ClientWrites | BackgroundWrites,

    /// <summary>Work that each node does for itself, such as building an index.</summary>
    Maintenance = 8,
}

/// <summary>How a node's disk keeps up with the log (PROTOCOL.md, Slow disks). The default value means that the disk keeps up.</summary>
/// <param name="Overdrawn">The kinds of writes that have used up their budget.</param>
/// <param name="IsBehind">So many entries wait to be applied that the node should get no more, unless a majority needs it.</param>
/// <param name="Pace">The operations a second of a checkpoint that runs now, or has just ended; 0 if there is none.</param>
public readonly record struct IoLoad(IoWork Overdrawn, bool IsBehind, int Pace)
{
    public bool LimitsClients => (Overdrawn & IoWork.ClientWrites) != IoWork.None;
}

/// <summary>The store's latest measurement of its disk. It is repeated every second while anything is overdrawn.</summary>
public sealed record IoMeasured(IoLoad Load) : Input
{
    /// <summary>Whether a checkpoint runs, or large entries are applied, so that saves take longer than on an idle disk.</summary>
    public bool IsBusy { get; init; }

    /// <summary>Whether clients' writes have waited for this disk for some seconds of the last minute.</summary>
    public bool IsLimit { get; init; }

    /// <summary>Whether small writes wait for a checkpoint that writes nothing.</summary>
    public bool IsStalled { get; init; }
}
