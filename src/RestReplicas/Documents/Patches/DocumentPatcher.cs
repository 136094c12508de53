using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Json;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Patches;

/// <summary>Applies patches to stored documents.</summary>
public sealed class DocumentPatcher(DocumentReader reader, Scheduler scheduler, DocumentOptions limits)
{
    /// <summary>
    /// Applies the patch to the committed document. Returns a put that requires the same version, or a check that refuses
    /// the write while the document has that version.
    /// </summary>
    /// <param name="put">The change, without its body. If it has no expiry, the document keeps its own.</param>
    /// <exception cref="WorkBudgetException">The patch takes too much work.</exception>
    public Change Apply(Change.Put put, Patch patch, WorkBudget work)
    {
        if (reader.Get(put.Collection, put.Id).Document is not { } document)
        {
            return Refuse(put, seen: null, put.Condition is null ? new Refusal.NotFound() : new Refusal.PreconditionFailed());
        }

        if (put.Condition is Condition.AtVersion at && !at.Versions.Contains(document.Version))
        {
            return Refuse(put, document.Version, new Refusal.PreconditionFailed());
        }

        return Apply(put with { Expiry = put.Expiry ?? Expiry.At(document.ExpiresAt) }, patch, document.Body, document.Version, work);
    }

    /// <summary>
    /// Applies the patch to the document of its queued put, or else to the committed one. For a queued put, the node sets the version that
    /// the result requires (<see cref="Replication.Pending.PendingWrite.Basis"/>).
    /// </summary>
    /// <exception cref="WorkBudgetException">The patch takes too much work.</exception>
    internal Change Apply(Change.Put put, Patch patch, IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work) =>
        bases.GetValueOrDefault(DocumentName.Of(put))?.Put is { } queued
            ? Apply(put with { Expiry = put.Expiry ?? queued.Expiry }, patch, queued.Body, version: default, work)
            : Apply(put, patch, work);

    /// <summary>Returns the document at that version, or null if it has changed since.</summary>
    public ReadOnlyMemory<byte>? Read(DocumentName name, Position version) =>
        reader.Get(name.Collection, name.Id).Document is { } document && document.Version == version
            ? document.Body
            : default(ReadOnlyMemory<byte>?);

    /// <summary>Returns the documents that an entry wrote, as far as the log still has them, and they were not forgotten.</summary>
    public IReadOnlyDictionary<DocumentName, ReadOnlyMemory<byte>?> ReadLogged(Position at)
    {
        try
        {
            // A term begins with an entry of its leader, so the entry before a command has the same term.
            var page = reader.ReadChanges(since: at with { Index = at.Index - 1 }, most: 1, maxBytes: 1);
            var changes = page is ChangeLogPage.Held { Changes: [var entry] } && entry.At == at ? entry.Changes : [];
            return changes.Where(change => !change.Body.IsEmpty)
                .ToDictionary(change => new DocumentName(change.Collection, change.Id), change => (ReadOnlyMemory<byte>?)change.Body);
        }
        catch (Exception e) when (e is DamagedEntryException or DamagedStateException)
        {
            // The write has succeeded, so its response is still sent, without the documents.
            return new Dictionary<DocumentName, ReadOnlyMemory<byte>?>();
        }
    }

    /// <summary>
    /// Computes the patches of a request within their budget, because a few bytes of operations can copy and search a large document a
    /// thousand times.
    /// </summary>
    /// <exception cref="WorkBudgetException">The patches take too much work.</exception>
    internal async ValueTask<Computation> Compute(ClientId client, Deadline deadline, Func<WorkBudget, IReadOnlyList<Change>> compute) =>
        Computation.Of(await scheduler.Writes.Run(client, deadline, WorkBudget.OfBytes(limits.MaxPatchWork), compute));

    private Change Apply(Change.Put put, Patch patch, ReadOnlyMemory<byte> document, Position version, WorkBudget work)
    {
        var (body, fault) = patch.Apply(document, limits, work);
        if (fault is not null)
        {
            return Refuse(put, version, new Refusal.PatchFailed(fault));
        }

        return new Change.Put(put.Collection, put.Id, new Condition.Unchanged(version), body, put.Expiry);
    }

    private static Change.Check Refuse(Change.Put put, Position? seen, Refusal refusal) =>
        new(put.Collection, put.Id, new Condition.Unchanged(seen), refusal);
}
