using RestReplicas.Client.Json;

namespace RestReplicas.Client.Subscriptions;

/// <summary>
/// Finds the changes that a subscription has not handled, in any instance. It reads the feed, because the stored position alone stays
/// behind the writes to other collections.
/// </summary>
internal sealed class SubscriptionBacklog(ReplicaStore store, SubscriptionSettings settings, CancellationToken cancelled)
{
    private const int MaxChanges = 1_000;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(250);
    private static readonly SubscriptionLag Listing = new(0, TimeSpan.Zero, IsListing: true);

    private readonly ProgressDocument _document = new(store, settings);
    private readonly SubscriptionSource _source = new(store, settings.Source, cancelled);

    public async Task<SubscriptionLag> ReadLag()
    {
        var stored = await _document.Read(cancelled).ConfigureAwait(false);
        var newest = await _source.ReadPosition().ConfigureAwait(false);
        var lag = await Measure(stored?.Value, Progress.IndexOf(newest), MaxChanges).ConfigureAwait(false);
        return lag ?? (settings.Options.AllowReplay ? Listing : throw settings.LostPosition(stored!.Value));
    }

    /// <param name="end">An index in the log.</param>
    public async Task<SubscriptionLag> WaitFor(long end)
    {
        var pause = FirstPause;
        while (true)
        {
            var stored = await _document.Read(cancelled).ConfigureAwait(false);
            var lag = await Measure(stored?.Value, end, limit: 1).ConfigureAwait(false);
            if (lag is { IsCaughtUp: true })
            {
                return lag;
            }

            await Task.Delay(pause, cancelled).ConfigureAwait(false);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }
    }

    /// <summary>Returns null if the position is lost.</summary>
    private async Task<SubscriptionLag?> Measure(Progress? progress, long end, int limit)
    {
        if (progress is not { Listing: null })
        {
            return Listing;
        }

        try
        {
            var waiting = await ReadWaiting(progress, end, limit).ConfigureAwait(false);
            var age = waiting.Count == 0 ? TimeSpan.Zero : DateTimeOffset.UtcNow - waiting[0].UpdatedAt;
            return new(Math.Min(waiting.Count, limit), age > TimeSpan.Zero ? age : TimeSpan.Zero, IsListing: false);
        }
        catch (PositionLostException)
        {
            return null;
        }
    }

    private async Task<List<DocumentChange>> ReadWaiting(Progress progress, long end, int limit)
    {
        List<DocumentChange> waiting = [];
        var since = progress.Position!;
        while (true)
        {
            var page = await _source.PeekChanges(since, limit).ConfigureAwait(false);
            var entries = page.Events.Where(entry => Progress.IndexOf(entry.Position) <= end);
            waiting.AddRange(entries.SelectMany(entry => entry.Changes.Skip(CountHandled(entry, progress.Entry))));
            if (waiting.Count >= limit || Progress.IndexOf(page.Next) >= end)
            {
                return waiting;
            }

            if (page.Next == since)
            {
                await Task.Delay(LongestPause, cancelled).ConfigureAwait(false); // the node is behind
            }

            since = page.Next;
        }
    }

    private static int CountHandled(ChangeEvent entry, PartOfEntry? part) =>
        part?.Position == entry.Position ? entry.Changes.ToList().FindIndex(change => change.Id == part.LastId) + 1 : 0;
}
