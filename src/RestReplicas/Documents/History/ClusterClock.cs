using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.History;

/// <summary>The cluster's time, by which entries are dated (PROTOCOL.md, The life of a write).</summary>
public sealed class ClusterClock(INodeView node, DocumentReader reader, DocumentWriter writer, WriteOptions options)
{
    /// <summary>The least time between two entries that only advance the log's time, so that readers cannot fill the log.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>How far the clocks of clients may be ahead of the true time, in milliseconds.</summary>
    private const long ClientsAhead = 5000;

    /// <summary>How long a person may need to repeat a request with another time, in milliseconds.</summary>
    private const long TimeToRepeat = 10 * 60 * 1000;

    private readonly Lock _lock = new();
    private Task<WriteResult>? _nextTick;
    private long _lastTickAt;

    /// <summary>The cluster's time as this node knows it, in Unix milliseconds.</summary>
    public long Now => node.Status.View.Time.At(node.Now.Clock);

    /// <summary>Whether a time may have two meanings (<see cref="RefuseAmbiguous"/>). Only the leader knows the others' clocks.</summary>
    public bool MayBeAmbiguous(long time)
    {
        var status = node.Status;
        var ahead = status.Leads ? (long)status.View.Ahead.TotalMilliseconds : Now - node.Now.Wall;
        return ahead >= NodeStatus.MaxAhead.TotalMilliseconds && time <= Now - ahead + ClientsAhead;
    }

    /// <summary>
    /// Writes an entry that changes nothing, so that the log has the present time. All callers share the next such entry. Only a leader can
    /// do this.
    /// </summary>
    public async Task<WriteResult> AdvanceLog(Deadline deadline)
    {
        Task<WriteResult> tick;
        lock (_lock)
        {
            _nextTick ??= Task.Run(WriteTick);
            tick = _nextTick;
        }

        try
        {
            return await tick.WaitAsync(deadline.Remaining);
        }
        catch (TimeoutException)
        {
            return new WriteResult.TooSlow();
        }
    }

    /// <summary>
    /// On the leader, refuses a time that has two meanings. After clocks were ahead, a time by the true clock is an earlier one by the
    /// cluster's. A time that the true clock has not reached can only be the cluster's. Returns null if there is one meaning.
    /// </summary>
    public async ValueTask<WriteResult?> RefuseAmbiguous(PointInTime bound, Deadline deadline)
    {
        if (!MayBeAmbiguous(bound.Time))
        {
            return null;
        }

        var view = node.Status.View;
        var clock = node.Now.Clock;
        var trueNow = view.Time.At(clock) - (long)view.Ahead.TotalMilliseconds;
        var converted = view.Time.At(clock - TimeSpan.FromMilliseconds(Math.Max(0, trueNow - bound.Time)));
        if (reader.Time < converted && await AdvanceLog(deadline) is not WriteResult.Applied and var failure)
        {
            return failure;
        }

        var ofTrueTime = MayBeAmbiguous(converted - TimeToRepeat)
            ? AdvisePosition(bound with { Time = converted })
            : $"use {bound.Parameter}={Rfc3339.Of(converted)}";
        return new DocumentRefusal.Unclear(
            bound.Parameter,
            $"Clocks were wrong, and the cluster's time is {TimeSpan.FromSeconds((long)view.Ahead.TotalSeconds)} ahead of the true time, "
            + $"so {Rfc3339.Of(bound.Time)} has two meanings. For the true time since the clocks were corrected, {ofTrueTime}. "
            + $"For a time before the clocks were wrong, or one from updatedAt, {AdvisePosition(bound)}.");
    }

    private string AdvisePosition(PointInTime bound)
    {
        try
        {
            var state = reader.FindState(bound);
            return $"use {bound.Parameter}={state.Before ?? state.Previous.Before}";
        }
        catch (HistoryGoneException)
        {
            return "no point in time is stored";
        }
    }

    private async Task<WriteResult> WriteTick()
    {
        var wait = TickInterval - Stopwatch.GetElapsedTime(_lastTickAt);
        await Task.Delay(wait > TimeSpan.Zero ? wait : TimeSpan.Zero);
        lock (_lock)
        {
            _nextTick = null; // a later caller needs a later entry
            _lastTickAt = Stopwatch.GetTimestamp();
        }

        // No client can name this document, so the check always holds.
        var nothing = new Change.Check("moments", "-", new Condition.Absent());
        var attempt = new WriteAttempt(Caller: default, Key: null, Acks.Majority, Deadline.After(options.TimeLimit));
        return await writer.Write(attempt, [nothing]);
    }
}
