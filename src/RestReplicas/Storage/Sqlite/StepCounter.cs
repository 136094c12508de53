namespace RestReplicas.Storage.Sqlite;

/// <summary>Counts the steps of one thread's work on the disk, so that another thread can tell slow work from work that hangs.</summary>
internal sealed class StepCounter
{
    private int _count;

    /// <summary>The number of steps, which wraps around. Can be read from any thread.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Counts a step. Called by the thread that does the work.</summary>
    public void Add() => Volatile.Write(ref _count, unchecked(_count + 1));
}
