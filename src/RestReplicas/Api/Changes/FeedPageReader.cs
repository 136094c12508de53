using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Limits;
using RestReplicas.Common;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Changes;

/// <summary>
/// Reads the pages of one request. A page that needs a <see cref="ChangeExaminer"/> takes one short turn on the pool for reads. Such a page
/// is never shared or kept, so it cannot outlast an erasure or an expiry.
/// </summary>
public sealed class FeedPageReader(
    ChangeTail tail, DocumentReader reader, Scheduler scheduler, Admission admission, ChangeOptions options, ReadOptions reads)
{
    /// <summary>The time after which a page ends with its current entry.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(20);

    /// <inheritdoc cref="ChangeTail.Read"/>
    /// <exception cref="NoTurnException">The pool was busy for too long.</exception>
    internal ValueTask<FeedPage> Read(HttpContext context, ChangeFeedRequest request, Position since, long through) => request.IsExamined
        ? RunOnPool(context, () => Examine(tail.Read(since, through), request))
        : new(tail.Read(since, through));

    /// <summary>Does work in the client's turn. Unlike other requests, a feed has a time limit for each turn, and none for all.</summary>
    internal ValueTask<T> RunOnPool<T>(HttpContext context, Func<T> work) =>
        scheduler.Reads.Run(admission.ClientOf(context), Deadline.After(reads.TimeLimit), work);

    /// <summary>Counts the memory of a stream's own page, until it is called with 0. Returns a problem if there is too little.</summary>
    internal Problem? Hold(HttpContext context, long bytes) =>
        admission.Hold(context, Resource.ResponseBytes, bytes < ServerSentEventWriter.BufferSize ? 0 : bytes);

    private FeedPage Examine(FeedPage page, ChangeFeedRequest request) => page.Events is [] ? page : reader.ReadPreviousVersions(history =>
    {
        using var examiner = new ChangeExaminer(request, history);
        var turn = Deadline.After(Turn);
        var events = new List<FeedEvent>();
        long bytes = 0;
        foreach (var entry in page.Events)
        {
            if (examiner.Examine(entry.Changes) is { } delivered)
            {
                events.Add(new FeedEvent(delivered));
                bytes += delivered.Bytes;
            }

            var isFull = events.Count == request.Limit || bytes >= options.ReadBytes || turn.IsOver;
            if (isFull && entry != page.Events[^1])
            {
                return page with { Events = events, Through = entry.At };
            }
        }

        return page with { Events = events };
    });
}
