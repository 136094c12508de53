using System.Net.Http.Headers;
using Polly;
using Polly.Retry;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Warmup;

/// <summary>
/// Runs one failover on a <see cref="WarmupCluster"/> once the node is idle, so that the leader's code is compiled before it is needed:
/// .NET compiles a method at its first call. Nearly every failover in production is the first one of a process. A failover takes 0.02 s
/// after a warmup, and 0.18 to 0.21 s without one, even with code that was compiled ahead (medians of six).
/// </summary>
internal static partial class FailoverWarmup
{
    /// <summary>
    /// The warmup starts after an interval of this length with few writes, in which this process has used less than a fifth of a processor.
    /// So it does not slow down clients.
    /// </summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromMilliseconds(500);

    private const int MaxIdleWrites = 750;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Repeats a failed write. Until a follower hears of the next leader, it may know no leader, or redirect to one that has stopped. On
    /// busy machines this takes seconds.
    /// </summary>
    private static readonly ResiliencePipeline Retry = new ResiliencePipelineBuilder()
        .AddRetry(new RetryStrategyOptions
        {
            MaxRetryAttempts = 100,
            Delay = TimeSpan.FromMilliseconds(100),
            ShouldHandle = new PredicateBuilder().Handle<HttpRequestException>(),
        })
        .Build();

    /// <summary>
    /// Runs the warmup in the background, once a leader is known and the node is not busy. With less than a processor it is skipped: it
    /// would use up the quota, and the system would then stop all threads, also those that send heartbeats.
    /// </summary>
    public static void Start(WebApplication app, Func<WebApplicationBuilder, WebApplication> compose)
    {
        if (app.Services.GetRequiredService<NodeOptions>().Rehearse && !ProcessorQuota.IsFractional)
        {
            app.Lifetime.ApplicationStarted.Register(
                () => _ = Task.Run(() => RunInBackground(app.Services, compose, app.Lifetime.ApplicationStopping)));
        }
    }

    /// <summary>Runs the warmup, and throws if any step fails. Always removes its files and its lease.</summary>
    public static async Task Run(
        string directory,
        string clusterName,
        LeaseOptions lease,
        Func<WebApplicationBuilder, WebApplication> compose,
        CancellationToken cancellationToken)
    {
        await using var cluster = new WarmupCluster(directory, clusterName, lease, compose);
        await cluster.Start(cancellationToken);
        using var http = new HttpClient(new ConnectErrorHandler(new() { UseProxy = false }));
        var leader = await cluster.WaitForLeader(cancellationToken);
        await Write(http, cluster.FollowerUrl(leader), cancellationToken); // the follower redirects it
        var transfer = new Uri(WarmupCluster.UrlOf(leader), "/cluster/transfer");
        using var response = await http.PostAsync(transfer, content: null, cancellationToken);
        response.EnsureSuccessStatusCode();

        // Stop the leader during writes, as SIGTERM does: it delays them, and redirects them once its successor is elected.
        leader = await cluster.WaitForLeader(cancellationToken);
        var follower = cluster.FollowerUrl(leader);
        await Write(http, follower, cancellationToken);
        var writes = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Write(http, follower, cancellationToken)));
        await leader.StopAsync(cancellationToken);
        await writes;
    }

    internal static async Task Write(HttpClient http, Uri replica, CancellationToken cancellationToken) => await Retry.ExecuteAsync(
        async cancellation =>
        {
            using var body = new StringContent("{}", new MediaTypeHeaderValue("application/json"));
            using var response = await http.PutAsync(new Uri(replica, "/v1/warmup/a"), body, cancellation);
            response.EnsureSuccessStatusCode();
        },
        cancellationToken);

    private static async Task RunInBackground(
        IServiceProvider services, Func<WebApplicationBuilder, WebApplication> compose, CancellationToken stopping)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        try
        {
            await WaitUntilIdle(services.GetRequiredService<INodeView>(), stopping);
            timeout.CancelAfter(Timeout);
            var directory = Path.Combine(services.GetRequiredService<NodeOptions>().DataDirectory, "rehearsal");
            var clusterName = services.GetRequiredService<ClusterOptions>().Name;
            await Run(directory, clusterName, services.GetRequiredService<LeaseOptions>(), compose, timeout.Token);
        }
        catch (Exception e)
        {
            // A failed warmup must not affect the node: only its first failover is slower.
            if (!stopping.IsCancellationRequested)
            {
                var log = services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(FailoverWarmup));
                WarmupFailed(log, e.Message);
            }
        }
    }

    private static async Task WaitUntilIdle(INodeView node, CancellationToken stopping)
    {
        var cpu = TimeSpan.Zero;
        var applied = 0L;
        while (node.Status is { Leads: false, LeaderElsewhere: null }
            || Environment.CpuUsage.TotalTime - cpu > IdleTime / 5
            || node.Status.Applied.Index - applied > MaxIdleWrites)
        {
            cpu = Environment.CpuUsage.TotalTime;
            applied = node.Status.Applied.Index;
            await Task.Delay(IdleTime, stopping);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Information, Message = "The failover warmup failed ({Reason}): this process's first failover will take longer")]
    private static partial void WarmupFailed(ILogger log, string reason);
}
