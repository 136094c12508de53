namespace RestReplicas.Storage.Disk;

/// <summary>Counts the steps of a connection's statements, so that another thread can tell a slow transaction from a hanging one.</summary>
internal sealed class StepCounter
{
    private int _count;

    /// <summary>The count wraps around. Can be read from any thread.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Called by the thread that uses the connection.</summary>
    public void Add() => Volatile.Write(ref _count, unchecked(_count + 1));
}
