using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication.Peers;

/// <summary>
/// Counts the retries of batches to one follower, and logs the beginning and the end of each series. A series lasts from a failure to the
/// next success. It spans several batches, because the leader sends the entries again when Polly has given up.
/// </summary>
internal sealed class PushRetries(NodeName follower, ILogger log)
{
    private readonly Lock _lock = new();

    /// <summary>The counts when the last series began.</summary>
    private PushStatus? _beforeSeries;

    public PushStatus Status { get; private set; } = new(follower.Value, Retries: 0, CircuitBreaks: 0, Failing: false);

    public void RecordAttempt()
    {
        lock (_lock)
        {
            if (Status.Failing)
            {
                Status = Status with { Retries = Status.Retries + 1 };
            }
        }
    }

    /// <param name="dropped">The batch's token. A batch that was dropped begins no series, because nothing might end that.</param>
    public void RecordFailure(Exception error, CancellationToken dropped)
    {
        lock (_lock)
        {
            if (!Status.Failing && !dropped.IsCancellationRequested)
            {
                _beforeSeries = Status;
                Status = Status with { Failing = true };
                log.PushRetriesBegan(follower, error.Message);
            }
        }
    }

    public void RecordCircuitBreak()
    {
        lock (_lock)
        {
            Status = Status with { CircuitBreaks = Status.CircuitBreaks + 1 };
        }
    }

    public void RecordSuccess() => EndSeries("succeed again");

    /// <summary>Ends the series, because this node no longer leads that follower, or has nothing to push.</summary>
    public void GiveUp() => EndSeries("are no longer needed");

    private void EndSeries(string outcome)
    {
        lock (_lock)
        {
            if (Status.Failing)
            {
                Status = Status with { Failing = false };
                var retries = Status.Retries - _beforeSeries!.Retries;
                var breaks = Status.CircuitBreaks - _beforeSeries.CircuitBreaks;
                log.PushRetriesEnded(follower, outcome, retries, breaks);
            }
        }
    }
}
