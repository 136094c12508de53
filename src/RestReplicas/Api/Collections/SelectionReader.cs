using RestReplicas.Api.Consistency;
using RestReplicas.Api.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Lists;
using RestReplicas.Api.Lists.Hints;
using RestReplicas.Api.Patches;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.State;

namespace RestReplicas.Api.Collections;

/// <summary>
/// Reads the documents that match filters and computes their changes, in steps. A step is one log entry and delays the writes behind it, so the
/// number of its documents, their new size and the time to compute them are limited.
/// </summary>
public sealed class SelectionReader(DocumentReader reader, ListThreadPool lists, WorkThreads workers, DocumentOptions limits)
{
    private const int MaxDocuments = 200;

    private static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(100);

    /// <summary>A step ends when its new documents have this size. With one more document, it is still no larger than the largest batch.</summary>
    private readonly int _maxBytes = Math.Min(1 << 20, limits.MaxBatchBytes - limits.MaxBytes);

    public Position Applied => reader.Applied;

    /// <summary>Waits until the state at a moment is final. Returns the refusal if that takes too long; otherwise null.</summary>
    public ValueTask<WriteResult?> WaitFor(PastBound at, Node node, Deadline deadline) => MomentWaiter.WaitFor(at, node, reader, deadline);

    /// <summary>Restores the indexes that were removed since the moment that the list reads.</summary>
    public async ValueTask RestoreIndexes(ListQuery list, Node node, Deadline deadline)
    {
        foreach (var (name, path) in reader.FormerIndexes(list.Collection, list.At!))
        {
            await node.Write(new(null, [new Change.PutIndex(list.Collection, name, path)]), Acks.Majority, deadline.Remaining, CancellationToken.None);
        }
    }

    /// <summary>Returns the next step, or the reason why there is none.</summary>
    /// <param name="patch">The patch; null to delete the documents.</param>
    /// <param name="last">Documents that were written after this position stay as they are; null to change all.</param>
    /// <param name="isClear">Whether the filters certainly select the documents that the client means.</param>
    /// <param name="restoration">If not null, the list reads the past, and its documents are restored.</param>
    public async ValueTask<(SelectionStep? Step, WriteResult? Refusal)> Read(
        ListRequest list, ListPosition after, int most, Patch? patch, PatchBudget work, Position? last, bool isClear, Restoration? restoration = null)
    {
        var query = list.Query with { After = after, Limits = new(Math.Min(MaxDocuments, most), limits.MaxScan, limits.MaxScanBytes, limits.MaxBatchBytes / 2) };
        var ((page, unclear), full) = await lists.Run(client: null, () =>
        {
            var found = (ListResult.Page)reader.List(query, CancellationToken.None).Result;
            return (found, isClear || found.Items is [] ? null : ListHints.OfSelection(list, patch, reader, limits));
        });
        return full is not null ? (null, new WriteResult.Overloaded())
            : unclear is var (filter, why) ? (null, new WriteResult.Unclear(filter, why))
            : (await workers.Run(() => Compute(query.Collection, page, patch, restoration, work, last), client: "changes by filter"), null); // takes turns with other clients' request bodies
    }

    /// <exception cref="PatchBudgetException">The first document alone takes more work than is left.</exception>
    private SelectionStep Compute(string collection, ListResult.Page page, Patch? patch, Restoration? restoration, PatchBudget work, Position? last)
    {
        var (changes, unfit, bytes, started) = (new List<Change>(), 0, 0L, Stopwatch.GetTimestamp());
        var (restored, until) = (new List<StoredDocument>(), restoration?.Until is { } at ? reader.TimeOf(at) : default(long?));
        for (var i = 0; i < page.Items.Count; i++)
        {
            if (i > 0 && (bytes > _maxBytes || Stopwatch.GetElapsedTime(started) > MaxTime))
            {
                return StepBefore(i);
            }

            try
            {
                var document = page.Items[i];
                var change = restoration is not null ? Restore(collection, document, until, ref unfit)
                    : document.Version > last ? null
                    : Change(collection, document, patch, work);
                if (change is not null)
                {
                    changes.Add(change);
                    restored.Add(document);
                    bytes += (change as Change.Put)?.Body.Length ?? 0;
                }
                else if (restoration is null)
                {
                    unfit++;
                }
            }
            catch (PatchBudgetException) when (i > 0)
            {
                return StepBefore(i); // the next step begins with this document, and ends the request
            }
        }

        return new(changes, unfit, page.Next) { Restored = restored };

        SelectionStep StepBefore(int i) => new(changes, unfit, new([], page.Items[i - 1].Id)) { Restored = restored };
    }

    /// <summary>Returns the write that restores a document, or null if it must not be restored.</summary>
    /// <param name="until">See <see cref="Restoration"/>; in Unix milliseconds.</param>
    /// <param name="changed">Increased if the document exists with other content and stays as it is.</param>
    private Change.Put? Restore(string collection, StoredDocument then, long? until, ref int changed)
    {
        var now = reader.Get(collection, then.Id).Document;
        if (now?.Body.AsSpan().SequenceEqual(then.Body) == true || (now is null && reader.DeletedAt(collection, then.Id) >= until))
        {
            return null;
        }

        if (now is not null && !(now.UpdatedAt < until))
        {
            changed++;
            return null;
        }

        return new(collection, then.Id, new Condition.Unchanged(now?.Version), then.Body, then.ExpiresAt is { } time ? new(time, IsRelative: false) : null);
    }

    /// <summary>Returns null if the patch does not fit the document.</summary>
    private Change? Change(string collection, StoredDocument document, Patch? patch, PatchBudget work)
    {
        var seen = new Condition.Unchanged(document.Version);
        if (patch is null)
        {
            return new Change.Delete(collection, document.Id, seen);
        }

        work.Allow(4L * document.Body.Length); // enough for ordinary patches, so that only costly ones use up the limit
        return patch.Apply(document.Body, limits, work).Body is { } body
            ? new Change.Put(collection, document.Id, seen, body, document.ExpiresAt is { } time ? new(time, IsRelative: false) : null)
            : null;
    }
}

/// <summary>The documents of a selection that are changed in one atomic step.</summary>
/// <param name="Unfit">The number of other documents that were read and stay as they are.</param>
/// <param name="Next">The position after which the next step begins; null if this is the last one.</param>
public sealed record SelectionStep(IReadOnlyList<Change> Changes, int Unfit, ListPosition? Next)
{
    /// <summary>The documents that are changed, as they were read.</summary>
    public required IReadOnlyList<StoredDocument> Restored { get; init; }
}

/// <summary>A request to restore documents of the past.</summary>
/// <param name="Until">
/// If not null, only documents that were deleted before it are restored, and documents whose last change was before it get their earlier content back.
/// If null, all missing documents are restored, and nothing else changes.
/// </param>
public sealed record Restoration(PastBound? Until);
