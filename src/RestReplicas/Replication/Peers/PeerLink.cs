using Polly;
using Polly.CircuitBreaker;
using Polly.Retry;
using Polly.Timeout;
using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>The connection to one peer: Polly's policies for it, the batches in progress, and what the latest exchanges showed.</summary>
internal sealed class PeerLink
{
    /// <summary>A peer counts as silent after this many failures in a row. One lost heartbeat does not matter.</summary>
    private const int FailuresUntilSilent = 3;

    /// <summary>The maximum number of consecutive attempts at a snapshot download without progress.</summary>
    private const int SnapshotRetries = 5;

    /// <summary>The maximum number of single requests in progress. Further ones fail immediately.</summary>
    private const int MaxSingleRequests = 64;

    private readonly Lock _lock = new();
    private readonly CircuitBreakerManualControl _breaker = new();
    private CancellationTokenSource? _batches;
    private int _failures;

    public PeerLink(NodeName name, Uri? configured, ReplicationOptions options, TimeProvider time, ILogger log)
    {
        Name = name;
        Urls = new PeerUrls(configured);
        BatchesTopic = Topics.Batches.For($"{name}");
        TlsTopic = Topics.Tls.For($"{name}");
        Retries = new PushRetries(name, log);
        Batches = CreateBatchPipeline(options, time);
        Snapshots = Retrying(SnapshotRetries, TimeSpan.FromMilliseconds(50), options, time, onRetry: null).Build();
    }

    public NodeName Name { get; }

    /// <summary>The topic of the warning that the peer refuses batches.</summary>
    public Topic BatchesTopic { get; }

    /// <summary>The topic of the warning that this node refuses the peer's certificate.</summary>
    public Topic TlsTopic { get; }

    /// <summary>Polly's pipeline for a push.</summary>
    public ResiliencePipeline Batches { get; }

    public PushRetries Retries { get; }

    /// <summary>
    /// Retries downloads of snapshots. Attempts have no timeout, because they may take long. The reader must detect a stall.
    /// </summary>
    public ResiliencePipeline Snapshots { get; }

    /// <summary>Limits the single requests in progress, and so the cost of a peer that hangs.</summary>
    public SemaphoreSlim SingleRequests { get; } = new(MaxSingleRequests);

    public StreamSlot Stream { get; } = new();

    public PeerState State { get; private set; }

    public PeerUrls Urls { get; }

    /// <summary>The URL of the peer; null if it is not known.</summary>
    public Uri? Url => Urls.Current;

    /// <summary>The latest URL that the peer has reported and this node cannot use.</summary>
    public string? UnusableUrl { get; set; }

    /// <summary>A push is retried with backoff, around a circuit breaker, around a timeout for each attempt.</summary>
    private ResiliencePipeline CreateBatchPipeline(ReplicationOptions options, TimeProvider time) =>
        Retrying(options.BatchRetries, TimeSpan.FromMilliseconds(20), options, time, OnBatchRetry)
            .AddCircuitBreaker(new CircuitBreakerStrategyOptions
            {
                FailureRatio = 0.9,
                MinimumThroughput = 4,
                SamplingDuration = TimeSpan.FromSeconds(5),
                BreakDuration = TimeSpan.FromMilliseconds(500),
                ManualControl = _breaker,
                OnOpened = OnCircuitOpened,
                ShouldHandle = arguments => ValueTask.FromResult(ShouldRetry(arguments.Outcome.Exception)),
            })
            .AddTimeout(new TimeoutStrategyOptions { Timeout = options.BatchLimit })
            .Build();

    private static ResiliencePipelineBuilder Retrying(
        int retries, TimeSpan delay, ReplicationOptions options, TimeProvider time, Func<OnRetryArguments<object>, ValueTask>? onRetry)
    {
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = time };
        if (retries == 0)
        {
            return pipeline;
        }

        return pipeline.AddRetry(new RetryStrategyOptions
        {
            MaxRetryAttempts = retries,
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            Delay = delay,
            MaxDelay = options.ElectionSilence,
            OnRetry = onRetry,
            ShouldHandle = arguments => ValueTask.FromResult(ShouldRetry(arguments.Outcome.Exception)),
        });
    }

    /// <summary>Whether to try again after an error. A peer that refused a request would refuse it again.</summary>
    public static bool ShouldRetry(Exception? exception) =>
        exception is HttpRequestException { StatusCode: null or >= HttpStatusCode.InternalServerError }
            or TimeoutRejectedException or TimeoutException or IOException or WireFormatException;

    private ValueTask OnBatchRetry(OnRetryArguments<object> retry)
    {
        Retries.RecordFailure(retry.Outcome.Exception!, retry.Context.CancellationToken);
        return ValueTask.CompletedTask;
    }

    private ValueTask OnCircuitOpened(OnCircuitOpenedArguments<object> opened)
    {
        Retries.RecordCircuitBreak();
        return ValueTask.CompletedTask;
    }

    /// <summary>Starts a batch. Unless it follows the earlier ones, it cancels them: the replica no longer waits for them.</summary>
    public CancellationToken BeginBatch(bool follows)
    {
        if (follows)
        {
            return Volatile.Read(ref _batches)?.Token ?? new CancellationToken(canceled: true);
        }

        var mine = new CancellationTokenSource();
        Interlocked.Exchange(ref _batches, mine)?.Cancel();
        return mine.Token;
    }

    /// <summary>Cancels the batches in progress and their retries.</summary>
    public void DropBatches()
    {
        Interlocked.Exchange(ref _batches, null)?.Cancel();
        Retries.GiveUp();
    }

    /// <summary>Records the result of an exchange. True if the state changed.</summary>
    public bool Notice(PeerState state)
    {
        bool closes;
        lock (_lock)
        {
            _failures = state == PeerState.Silent ? _failures + 1 : 0;
            if (state == State || (state == PeerState.Silent && _failures < FailuresUntilSilent))
            {
                return false;
            }

            closes = state == PeerState.Answers && State == PeerState.Silent;
            State = state;
        }

        if (closes)
        {
            // A heartbeat succeeded, so batches need not wait for the circuit breaker.
            _ = _breaker.CloseAsync();
        }

        return true;
    }
}
