using Microsoft.Extensions.Logging;

namespace RestReplicas.Client.Subscriptions;

/// <summary>Counts the failures of a subscription, reports them to the program, and pauses after them.</summary>
internal sealed class SubscriptionFailures(SubscriptionSettings settings, ILogger log)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private volatile SubscriptionException? _error;
    private TimeSpan _pause = FirstPause;

    /// <summary>The last failure that counts as an attempt. During a listing, other changes may succeed between two attempts.</summary>
    private SubscriptionException? _counted;

    public SubscriptionException? Error => _error;

    /// <summary>Whether an error comes from an outage, a refused key or a full disk, or leaves the outcome of a write unknown.</summary>
    public static bool IsOfCluster(Exception? error) => error switch
    {
        null => false,
        ReplicaStoreException { Outcome: WriteOutcome.Unknown } => true,
        ReplicaStoreException refusal => (int?)refusal.StatusCode is not (400 or 404 or 409 or 412 or 413 or 422),
        AggregateException several => several.InnerExceptions.Any(IsOfCluster),
        _ => IsOfCluster(error.InnerException),
    };

    public SubscriptionException Record(Exception cause, Change<JsonElement?>? change, bool canSkip)
    {
        var place = change is null ? "" : $" at the document '{change.Id}'";
        var error = new SubscriptionException($"{settings.Title} has failed{place}, and tries again: {cause.Message}", change, cause)
        {
            Attempts = AttemptsAt(change?.Id) + (canSkip ? 1 : 0),
            CanSkip = canSkip,
        };
        if (canSkip)
        {
            _counted = error;
        }

        _error = error;
        return error;
    }

    /// <summary>Calls the program's callback, and returns whether it skips the change.</summary>
    public async Task<bool> Report(SubscriptionException error, CancellationToken cancelled)
    {
        if (settings.Options.OnError is not { } onError)
        {
            return false;
        }

        try
        {
            await Task.Run(() => onError(error), cancelled).WaitAsync(LongestPause, cancelled).ConfigureAwait(false);
            return error.IsSkipped;
        }
        catch (OperationCanceledException) when (cancelled.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception failure)
        {
            log.SubscriptionCallbackFailed(settings.Name, settings.Source, failure);
            return false;
        }
    }

    public void ReportSlowHandler(Change<JsonElement?> change)
    {
        var cause = new TimeoutException($"The handler has not returned within {settings.Options.SlowHandlerTime} (SlowHandlerTime).");
        var message = $"{settings.Title} waits at the document '{change.Id}': {cause.Message}";
        var error = new SubscriptionException(message, change, cause) { Attempts = AttemptsAt(change.Id) };
        _error = error;
        log.SubscriptionIsSlow(settings.Name, settings.Source, change.Id);
        _ = Report(error, CancellationToken.None);
    }

    /// <summary>Reports a failure, unless the writer has done so, and waits until the next attempt is due.</summary>
    public async Task PauseAfter(Exception cause, CancellationToken cancelled)
    {
        if (cause is not SubscriptionException error)
        {
            error = Record(cause, change: null, canSkip: false);
            await Report(error, cancelled).ConfigureAwait(false);
        }

        log.SubscriptionFailed(settings.Name, settings.Source, _pause, error);
        await Task.Delay(_pause, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _pause = _pause * 2 < LongestPause ? _pause * 2 : LongestPause;
    }

    public void ClearError() => _error = null;

    /// <summary>Notes that a change of this document is handled or skipped.</summary>
    public void RecoverAt(string? id)
    {
        if (_counted?.Id == id)
        {
            _counted = null;
        }

        _error = null;
        _pause = FirstPause;
    }

    /// <summary>Notes that no change waits for this instance.</summary>
    public void Recover() => RecoverAt(_counted?.Id);

    private int AttemptsAt(string? id) => _counted is { } last && last.Id == id ? last.Attempts : 0;
}
