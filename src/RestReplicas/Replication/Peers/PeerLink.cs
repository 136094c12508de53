using Polly;
using Polly.CircuitBreaker;
using Polly.Retry;
using Polly.Timeout;

namespace RestReplicas.Replication.Peers;

/// <summary>The connection to one peer. This file has Polly's policies for it, and PeerLink.State.cs has its state.</summary>
internal sealed partial class PeerLink
{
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
}
