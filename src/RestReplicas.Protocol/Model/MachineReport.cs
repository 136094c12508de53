namespace RestReplicas.Protocol;

/// <summary>The delays of a node's machine: medians over the last few seconds.</summary>
/// <param name="Disk">How long it takes to sync entries to the disk.</param>
/// <param name="Processor">How much later than planned the node's loop runs.</param>
/// <param name="StandsBack">
/// The node handed leadership over because its machine was slow or its disk full. For a while, it is the last choice as successor
/// (<see cref="ReplicaOptions.StandBack"/>).
/// </param>
public readonly record struct MachineReport(TimeSpan Disk, TimeSpan Processor, bool StandsBack = false)
{
    public IoLoad Load { get; init; }

    /// <summary>How long a write waits for this machine.</summary>
    public TimeSpan Delay => Disk + Processor;
}
