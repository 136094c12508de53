namespace RestReplicas.Client.Subscriptions;

/// <summary>Calls the handler, and commits its batch together with the progress, during one tenure of the lease.</summary>
/// <remarks>
/// Beside the fence, each batch requires the version of the progress that it continues. So a batch whose outcome was unknown, and the
/// batch of the next attempt, are never both applied.
/// </remarks>
/// <param name="interrupted">The handler's token. In a stop, it is cancelled later than <paramref name="cancelled"/>.</param>
internal sealed class SubscriptionWriter(
    ReplicaStore store,
    SubscriptionSettings settings,
    ReplicaLease lease,
    ChangeHandler handler,
    SubscriptionFailures failures,
    CancellationToken interrupted,
    CancellationToken cancelled)
{
    /// <summary>
    /// The number of log entries by which the stored position may lag in a quiet collection. The subscription's own write is an entry, too.
    /// </summary>
    private const int MaxLag = 10;

    private readonly ProgressDocument _document = new(store, settings);
    private Document<Progress>? _stored;

    /// <summary>The version of the stored progress; null if there is none.</summary>
    public string? Version => _stored?.Version;

    /// <summary>Returns the stored progress, or that of a new subscription.</summary>
    public async Task<Progress> Load()
    {
        _stored = await _document.Read(cancelled).ConfigureAwait(false);
        return _stored?.Value ?? Progress.New;
    }

    /// <exception cref="SubscriptionException">The change has failed, which is reported, and the program does not skip it.</exception>
    public async Task Handle(PendingChange pending)
    {
        lease.Lost.ThrowIfCancellationRequested();
        cancelled.ThrowIfCancellationRequested();
        try
        {
            var batch = await CallHandler(pending).ConfigureAwait(false);
            await Commit(batch, pending.Progress).ConfigureAwait(false);
        }
        catch (Exception cause) when (!cancelled.IsCancellationRequested && !lease.MayBeOver)
        {
            var canSkip = !SubscriptionFailures.IsOfCluster(cause) && await IsProgressUnchanged().ConfigureAwait(false);
            var error = failures.Record(cause, handler.Describe(pending), canSkip);
            if (!await failures.Report(error, interrupted).ConfigureAwait(false))
            {
                throw error;
            }

            await Store(pending.Progress).ConfigureAwait(false);
            store.Logger.SubscriptionSkips(settings.Name, settings.Source, pending.Change.Version, pending.Change.Id, cause);
        }

        failures.RecoverAt(pending.Change.Id);
    }

    /// <summary>Stores a progress that was made without a change, if the stored one lags too far.</summary>
    public async Task Advance(Progress progress)
    {
        if (_stored is null || Progress.IndexOf(progress.Position) - Progress.IndexOf(_stored.Value.Position) > MaxLag)
        {
            await Store(progress).ConfigureAwait(false);
        }

        failures.Recover();
    }

    public Task Store(Progress progress) => Commit(store.CreateBatch(), progress);

    private async Task<ReplicaBatch> CallHandler(PendingChange pending)
    {
        using var slow = new CancellationTokenSource(settings.Options.SlowHandlerTime);
        using var reporting = slow.Token.Register(() => failures.ReportSlowHandler(handler.Describe(pending)));
        var lent = new ReplicaBatch(store) { IsWithHandler = true };
        ReplicaBatch batch;
        try
        {
            await handler.Handle(pending, new(store, lent, interrupted) { IsReplay = pending.IsReplay }).ConfigureAwait(false);
        }
        finally
        {
            batch = lent.TakeBack();
        }

        // A cancelled handler may have returned before its work was done.
        interrupted.ThrowIfCancellationRequested();
        return batch;
    }

    /// <summary>False during an outage, and after an earlier batch has arrived late. Any change would fail then.</summary>
    private async Task<bool> IsProgressUnchanged()
    {
        try
        {
            var newest = await _document.Read(cancelled).ConfigureAwait(false);
            return newest?.Version == Version;
        }
        catch (ReplicaStoreException)
        {
            return false;
        }
    }

    private async Task Commit(ReplicaBatch batch, Progress progress)
    {
        _document.Write(batch, progress, Version);

        // A stop does not cancel the batch, because the next instance would repeat the handler's other effects.
        var version = await batch.Check(lease).ExecuteAsync(cancellationToken: lease.Lost).ConfigureAwait(false);
        _stored = new(settings.ProgressId, progress, version);
    }
}
