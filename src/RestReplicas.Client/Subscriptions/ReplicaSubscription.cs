using RestReplicas.Client.Subscriptions;

namespace RestReplicas.Client;

/// <summary>
/// This instance's part in a subscription, from <see cref="ReplicaCollection{T}.Subscribe"/>. It handles changes while it holds the
/// subscription's lease, and waits for the lease otherwise. No failure ends it: it tries again after a pause.
/// </summary>
public sealed class ReplicaSubscription : IAsyncDisposable
{
    /// <summary>The subscription whose handler or error callback is the caller.</summary>
    private static readonly AsyncLocal<ReplicaSubscription?> Calling = new();

    private readonly ReplicaStore _store;
    private readonly SubscriptionSettings _settings;
    private readonly ChangeHandler _handler;
    private readonly SubscriptionFailures _failures;

    /// <summary>Never disposed: it has no timer, and the subscription may be disposed twice.</summary>
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Cancels the handler's token. Never disposed, for the same reasons.</summary>
    private readonly CancellationTokenSource _interrupting = new();

    private readonly Task _running;
    private volatile ReplicaLease? _lease;

    internal ReplicaSubscription(ReplicaStore store, SubscriptionSettings settings, ChangeHandler handler)
    {
        ObjectDisposedException.ThrowIf(store.Disposed.IsCancellationRequested, store);
        _store = store;
        _settings = settings;
        _handler = handler;
        _failures = new(settings, store.Logger);
        store.Subscriptions[this] = true;
        _running = Task.Run(Run);
    }

    /// <summary>Whether this instance holds the lease, and so is the one that handles changes.</summary>
    public bool IsLeading => _lease is { MayBeOver: false };

    /// <summary>The failure or the slow handler that keeps this instance from advancing; null if there is none.</summary>
    public SubscriptionException? Error => _failures.Error;

    /// <summary>Returns how far the subscription is behind, whichever instance leads.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<SubscriptionLag> GetLagAsync(CancellationToken cancellationToken = default) =>
        AskBacklog(backlog => backlog.ReadLag(), "could not read its lag", timeout: null, cancellationToken);

    /// <summary>
    /// Waits until any instance has handled or skipped all changes up to a position. The store's reads then include the handler's batches.
    /// </summary>
    /// <param name="position">The version of a write to any collection, or the result of a batch.</param>
    /// <param name="timeout">By default <see cref="ReplicaStoreOptions.Timeout"/>.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="ReplicaStoreException">The time is over.</exception>
    public Task WaitForAsync(string position, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(position);
        var end = Sending.Position.Parse(position)
            ?? throw new ArgumentException($"'{position}' is not a position. Pass a write's version, such as 7.48213.", nameof(position));
        return AskBacklog(backlog => backlog.WaitFor(end.Index), $"has not reached {position}", timeout, cancellationToken);
    }

    /// <summary>
    /// Waits for a running handler, and releases the lease. A handler that returns within <see cref="SubscriptionOptions.StopTimeout"/> is
    /// committed; otherwise its token is cancelled, and its change comes again. Called in the handler, it only begins the stop.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var stopped = WaitForEnd();
        if (Calling.Value != this)
        {
            await stopped.ConfigureAwait(false);
        }
    }

    internal bool IsNamed(string source, string name) => _settings.Source == source && _settings.Name == name;

    internal async Task InterruptHandler() => await _interrupting.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task WaitForEnd()
    {
        await _running.WaitAsync(_settings.Options.StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await InterruptHandler().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    private async Task<SubscriptionLag> AskBacklog(
        Func<SubscriptionBacklog, Task<SubscriptionLag>> ask, string failure, TimeSpan? timeout, CancellationToken cancelled)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        limited.CancelAfter(timeout ?? _store.Deadline().AtMost(SubscriptionSettings.LongestTime));
        try
        {
            return await ask(new(_store, _settings, limited.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException late) when (!cancelled.IsCancellationRequested)
        {
            var advice = Error?.Message ?? "Check the cluster, and the instance that runs the handler.";
            throw new ReplicaStoreException($"{_settings.Title} {failure} in time. {advice}", WriteOutcome.NotApplied, late);
        }
    }

    private async Task Run()
    {
        Calling.Value = this;
        Activity.Current = null; // the changes are not part of the trace in which the subscription was started
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, _store.Disposed);
        var options = _settings.Options;
        var leaseOptions = new LeaseOptions { Collection = options.Collection, Holder = options.Holder };
        while (!ending.IsCancellationRequested)
        {
            try
            {
                await _store.RunAsLeaderAsync(_settings.LeaseName, Lead, options.LeaseLifetime, leaseOptions, ending.Token)
                    .ConfigureAwait(false);
            }
            catch (Exception) when (ending.IsCancellationRequested)
            {
                // The subscription is stopped.
            }
            catch (Exception error)
            {
                await _failures.PauseAfter(error, ending.Token).ConfigureAwait(false);
                _failures.ClearError(); // the next attempt may wait for the lease without end
            }
        }

        _store.Subscriptions.TryRemove(this, out _);
    }

    /// <summary>Continues from the stored progress, again after each failure, until the token is cancelled.</summary>
    private async Task Lead(ReplicaLease lease, CancellationToken leading)
    {
        _lease = lease;
        var source = new SubscriptionSource(_store, _settings.Source, leading);
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(lease.Lost, _interrupting.Token, _store.Disposed);
        var writer = new SubscriptionWriter(_store, _settings, lease, _handler, _failures, interrupted.Token, leading);
        var loss = new PositionLoss();
        while (!leading.IsCancellationRequested)
        {
            try
            {
                var stored = await writer.Load().ConfigureAwait(false);
                var start = loss.IsConfirmedFor(writer.Version) ? ProgressAfterLoss(stored) : stored;
                await new SubscriptionReader(source, writer, start, leading).Run().ConfigureAwait(false);
            }
            catch (PositionLostException)
            {
                loss.Record(writer.Version);
            }
            catch (Exception error) when (!leading.IsCancellationRequested && !lease.MayBeOver)
            {
                loss = new(); // another node's log may have the position
                await _failures.PauseAfter(error, leading).ConfigureAwait(false);
            }
            catch (Exception)
            {
                break; // the lease is lost, or the subscription is stopped
            }
        }

        await interrupted.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // for work that a handler left running
        _failures.Recover();
    }

    /// <exception cref="ReplicaStoreException">No replay is allowed, and none has begun.</exception>
    private Progress ProgressAfterLoss(Progress lost)
    {
        if (!_settings.Options.AllowReplay && lost.Listing is not { Replay: true })
        {
            throw _settings.LostPosition(lost);
        }

        _store.Logger.SubscriptionReplays(_settings.Name, _settings.Source);
        return Progress.Replay;
    }
}
