using RestReplicas.Common;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Reads the documents of a bulk change and computes their changes, in steps.</summary>
public sealed class BulkChangeReader(DocumentReader reader, Scheduler scheduler, QueryRunner queries, DocumentOptions limits)
{
    /// <summary>Finding a step's documents takes at most this share of the time that is left, so that the step can be written.</summary>
    private const int PagesInTimeout = 4;

    /// <summary>A step holds locks while it reads a page.</summary>
    private static readonly TimeSpan MaxPageTime = TimeSpan.FromSeconds(1);

    /// <summary>Returns the next step, or the reason why there is none.</summary>
    /// <exception cref="WorkBudgetException">The first document alone takes more work than is left.</exception>
    public async ValueTask<(BulkChangeStep? Step, WriteResult? Refusal)> Read(ClientId client, BulkChange bulkChange, StepBounds bounds)
    {
        var builder = new StepBuilder(reader, bulkChange, bounds, limits);
        try
        {
            while (true)
            {
                var page = await queries.RunOnce(
                    client, bounds.Deadline, pause => FindMatches(client, bulkChange, bounds, builder, pause));
                if (await scheduler.Writes.Run(client, bounds.Deadline, () => builder.Add(page)))
                {
                    return (builder.Step, null);
                }
            }
        }
        catch (NoTurnException)
        {
            return (null, new WriteResult.TooSlow());
        }
    }

    /// <summary>
    /// Lists the documents that would be changed, as they were read, and those that would be skipped: as many as the bulk change allows, as
    /// fit into a size, or as are found in time. Returns the reason instead if there is no list.
    /// </summary>
    public async ValueTask<(BulkChangePreview? Preview, WriteResult? Refusal)> Preview(
        ClientId client, BulkChange bulkChange, long maxBytes, Deadline deadline)
    {
        var preview = new BulkChangePreview(bulkChange, maxBytes);
        var bounds = new StepBounds(bulkChange.Start, bulkChange.MaxDocuments, WorkBudget.OfBytes(limits.MaxPatchWork), deadline)
        {
            Search = preview.Search,
        };
        do
        {
            var ofStep = bounds with { After = preview.Next!, MaxDocuments = preview.Missing };
            var (step, refusal) = await Read(client, bulkChange, ofStep);
            if (step is null)
            {
                return refusal is WriteResult.TooSlow && preview.HasAdvanced ? (preview, null) : (null, refusal);
            }

            preview.Add(step);
            step.IndexedDocuments.ForEach(indexed => bounds.Assumed[indexed.Id] = indexed);
        }
        while (!preview.IsFull && !deadline.IsOver);

        return (preview, null);
    }

    internal static TimeSpan TimeToRead(Deadline deadline, TimeSpan most) => deadline.AtMost(most * PagesInTimeout) / PagesInTimeout;

    private QueryResult.Page FindMatches(ClientId client, BulkChange bulkChange, StepBounds bounds, StepBuilder builder, QueryPause pause)
    {
        var pageLimits = new QueryLimits(builder.MaxDocuments, limits.MaxScan, limits.MaxScanBytes, PageBytes: limits.MaxBatchBytes / 2)
        {
            Time = TimeToRead(bounds.Deadline, MaxPageTime),
            Pause = pause,
            Helpers = queries.HelpersOf(client),
        };
        var query = bulkChange.Query with { After = builder.Step.End, Limits = pageLimits };
        return bounds.Search.Read(reader, query);
    }
}

/// <summary>Where a step begins, and what it may do. The steps of an attempt use copies of one instance.</summary>
/// <param name="After">The position after which its documents follow.</param>
/// <param name="MaxDocuments">The number of documents that the request may still change.</param>
/// <param name="Work">The work that the request's patches may still take.</param>
/// <param name="Deadline">The request's deadline.</param>
public sealed record StepBounds(QueryPosition After, int MaxDocuments, WorkBudget Work, Deadline Deadline)
{
    public MatchSearch Search { get; init; } = new();

    /// <summary>For a preview: the documents of earlier steps, which count as written.</summary>
    internal Dictionary<string, IndexedDocument> Assumed { get; } = [];

    /// <summary>The ids of documents whose values earlier steps could not free, so that nobody searches their holders again.</summary>
    internal HashSet<string> Blocked { get; } = [];
}
