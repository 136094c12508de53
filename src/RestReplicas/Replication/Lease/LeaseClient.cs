using System.Threading.Channels;
using RestReplicas.Common;

namespace RestReplicas.Replication.Lease;

/// <summary>Executes the replica's lease calls one by one, in order. Only <see cref="DisposeAsync"/> waits for Redis.</summary>
public sealed class LeaseClient : IAsyncDisposable
{
    /// <summary>The calls that wait. There are few: a replica has at most one call in progress, and a release before it.</summary>
    private readonly Channel<(LeaseCall Call, Action<LeaseResponse>? Answer)> _calls =
        Channel.CreateUnbounded<(LeaseCall, Action<LeaseResponse>?)>();

    private readonly RedisLease _lease;
    private readonly TimeSpan _timeToLive;
    private readonly Task _executing;

    public LeaseClient(RedisLease lease, TimeSpan timeToLive)
    {
        _lease = lease;
        _timeToLive = timeToLive;
        _executing = Task.Run(ExecuteCalls);
    }

    /// <summary>Nodes with the same name compete for the same lease.</summary>
    public static string NameFor(string clusterName) => $"{clusterName}:lease";

    /// <summary>The name of the cluster that the lease is for, followed by the cluster's id if it was restored.</summary>
    public required string Name { get; init; }

    /// <summary>Whether all servers have passed their last check.</summary>
    public bool IsConnected => _lease.IsConnected;

    /// <param name="answer">Must not block.</param>
    public void Enqueue(LeaseCall call, Action<LeaseResponse> answer) => _calls.Writer.TryWrite((call, answer));

    public void Release(string token) => _calls.Writer.TryWrite((new LeaseCall.Release(token), null));

    /// <summary>Executes the remaining calls, then releases the lease: it may have been granted after its replica stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        _calls.Writer.TryComplete();
        await _executing;
        await _lease.DisposeAsync();
    }

    private async Task ExecuteCalls()
    {
        while (await WaitForNext())
        {
            while (_calls.Reader.TryRead(out var call))
            {
                if (call.Call is LeaseCall.Release(var token))
                {
                    await _lease.Release(token);
                }
                else
                {
                    call.Answer!(await Execute(call.Call));
                }
            }
        }
    }

    /// <summary>
    /// Waits for the next call. Returns false if no more calls will come. If none arrives within the time to live, the replica has stopped:
    /// the lease is then released, because RedLock.net would continue to renew it.
    /// </summary>
    private async Task<bool> WaitForNext()
    {
        var next = _calls.Reader.WaitToReadAsync().AsTask();
        if (!await next.EndsWithin(_timeToLive))
        {
            await _lease.ReleaseHeld();
        }

        return await next;
    }

    private Task<LeaseResponse> Execute(LeaseCall call) => call switch
    {
        LeaseCall.Renew(var token) => _lease.Renew(token),
        LeaseCall.Replace(var token) => _lease.Replace(token),
        _ => _lease.Acquire(),
    };
}
