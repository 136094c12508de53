using RestReplicas.Documents.Guard;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Changes the documents of a bulk change in the order of their ids, in atomic steps (PROTOCOL.md, Bulk changes).</summary>
public sealed class BulkChangeWriter(
    Node node, DocumentWriter writer, DocumentReader documents, BulkChangeReader reader, RuleRunner guard, DocumentOptions limits)
{
    /// <summary>
    /// Makes one attempt. If it ends early after some steps, the result is that of the latest step, and the client continues at
    /// <see cref="BulkChangeProgress.ToCursor"/>.
    /// </summary>
    public async ValueTask<WriteResult> Write(WriteAttempt attempt, BulkChangeProgress progress, MemoryReserver reserve)
    {
        if (!writer.CanWrite)
        {
            return new WriteResult.NotLeader();
        }

        var bulkChange = progress.BulkChange;
        progress.Begin();
        if (await bulkChange.Operation.Prepare(attempt.Deadline) is { } refusal)
        {
            return refusal;
        }

        var key = KeyOfPart(attempt.Key, bulkChange.Query.After);
        if (key is not null && HasOnlyResumePoint(key))
        {
            progress.MarkUnknownAttempt(step: null);
            return WriteResult.NothingWritten(node.Status.Applied);
        }

        StepLedger ledger = documents.HasBulkRecords || bulkChange.Start.Record is not null
            ? new RecordLedger(node, documents, progress, key)
            : new KeyLedger(progress, key);
        await using var steps = new StepPrefetcher(reader, bulkChange);
        return await new BulkChangeAttempt(node, writer, guard, attempt, progress, ledger, steps).Run(limits, reserve);
    }

    /// <summary>With a cursor that leads to no record, a client's key stands for a new request, which begins at that cursor.</summary>
    private static IdempotencyKey? KeyOfPart(IdempotencyKey? key, QueryPosition? cursor) =>
        key is { Hash.IsRelays: false } && cursor is { Record: null } ? key.Derive($"after {cursor.Id}") : key;

    /// <summary>
    /// Whether 1.0.2776 has ended an attempt before its first step. That release then stores nothing under the key itself, although the
    /// client may have continued with the cursor.
    /// </summary>
    private bool HasOnlyResumePoint(IdempotencyKey key) => !key.Hash.IsRelays && !node.Knows(key) && node.Knows(key.Derive("resume 0"));
}
