using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Storage.Pacing;

/// <summary>A client that makes one write after the other, or a maintenance job that makes one step after the other.</summary>
/// <param name="pages">The random pages that each write changes.</param>
/// <param name="pause">The milliseconds from the end of one write to the next.</param>
internal sealed class SimulatedClient(IoWork kind, int pages, int pause)
{
    private readonly Change[] _changes = [.. Enumerable.Repeat(ChangeOf(kind), pages)];

    public IoWork Kind => kind;

    public int Pages => pages;

    public int Writes { get; private set; }

    public TimeSpan DueAt { get; private set; }

    /// <summary>The write under way; null if there is none.</summary>
    public PendingWrite? Write { get; private set; }

    /// <summary>The longest time for which a write was held before its proposal, in milliseconds.</summary>
    public double LongestWait { get; private set; }

    public PendingWrite Begin()
    {
        Write = new PendingWrite(new byte[1], Acks.Majority, deadline: TimeSpan.FromDays(1)) { Changes = _changes };
        Assert.Equal(kind, Write.Weight.Kind);
        return Write;
    }

    public void MeasureWait(TimeSpan now)
    {
        if (Write is { IsHeld: true, HeldSince: { } since })
        {
            LongestWait = Math.Max(LongestWait, (now - since).TotalMilliseconds);
        }
    }

    public void End(TimeSpan now)
    {
        Write = null;
        Writes++;
        DueAt = now + TimeSpan.FromMilliseconds(pause);
    }

    private static Change ChangeOf(IoWork kind) =>
        kind == IoWork.BackgroundWrites ? new Change.RemoveHidden("things", "a", Position.Zero) : StoreWorld.Put("a").Changes[0];
}
