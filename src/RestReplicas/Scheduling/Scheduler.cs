namespace RestReplicas.Scheduling;

/// <summary>Everything for which clients take turns on a node ("Limits and turns" in docs/contribute/service-internals.md).</summary>
public sealed class Scheduler : IDisposable
{
    private static readonly int SeatsInLane = 2 * Math.Clamp(Environment.ProcessorCount, 2, 8);

    /// <summary>For long lists, also those of bulk changes, and for large queries and compressed responses.</summary>
    public WorkPool Reads { get; } = new("reads", paused: 2 * SeatsInLane);

    /// <summary>A seat for each query that keeps its snapshot between turns, and has not run for long yet.</summary>
    public FairLimiter BriefQueries { get; } = NewLane();

    /// <summary>The same for the others. They have seats of their own, because they may keep them until their timeout.</summary>
    public FairLimiter LongQueries { get; } = NewLane();

    /// <summary>For large bodies, patches, and checks against schemas.</summary>
    public WorkPool Writes { get; } = new("writes");

    /// <summary>
    /// A seat for each value of a unique index that is proposed and not applied yet. A value takes about as long to apply as a small
    /// document, and all later entries wait for it. So these writes together have no more values than one entry may have.
    /// </summary>
    public FairLimiter UniqueValues { get; } = new(UniqueDefinition.MaxValuesInEntry, TimeProvider.System);

    /// <summary>A seat for each feed that holds a page from the log, which may have megabytes. Pages from memory are shared.</summary>
    public FairLimiter LogPages { get; } = new(16, TimeProvider.System);

    /// <summary>
    /// A seat for each piece of a body or a feed, such as 64 KiB, in the queue of .NET's thread pool. Otherwise a thousand clients would
    /// fill that queue, and the cluster's own messages would wait behind them.
    /// </summary>
    public FairLimiter Pieces { get; } = new(Environment.ProcessorCount, TimeProvider.System);

    /// <summary>
    /// Waits for the turn of a piece, and then behind everything in the thread pool's global queue, including work that has nothing to do
    /// with clients. The turn ends as the piece begins, so that the next one is queued meanwhile.
    /// </summary>
    public async ValueTask WaitForPiece(ClientId client, CancellationToken cancelled)
    {
        using var turn = await Pieces.Take(client, 1, cancelled);
        await Task.Yield();
    }

    public void Dispose()
    {
        Reads.Dispose();
        Writes.Dispose();
    }

    private static FairLimiter NewLane() => new(SeatsInLane, TimeProvider.System) { TurnsOfClient = SeatsInLane / 2 };
}
