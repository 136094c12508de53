using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Patches;

/// <summary>Applies patches to stored documents.</summary>
public sealed class DocumentPatcher(DocumentReader reader, Scheduler scheduler, DocumentOptions limits)
{
    /// <summary>Returns the document at that version, or null if it has changed since.</summary>
    public StoredDocument? Read(DocumentName name, Position version) =>
        reader.Get(name.Collection, name.Id).Document is { } document && document.Version == version ? document : null;

    /// <summary>Returns the documents that an entry wrote, as far as the log still has them, and they were not forgotten.</summary>
    public Dictionary<DocumentName, StoredDocument> ReadLogged(Position at)
    {
        try
        {
            // A term begins with an entry of its leader, so the entry before a command has the same term.
            var page = reader.ReadChanges(since: at with { Index = at.Index - 1 }, most: 1, maxBytes: 1);
            if (page is not ChangeLogPage.Held { Changes: [var entry] } || entry.At != at)
            {
                return [];
            }

            return entry.Changes.Where(change => !change.Body.IsEmpty).ToDictionary(
                change => new DocumentName(change.Collection, change.Id),
                change => new StoredDocument(change.Id, at, entry.UpdatedAt, change.Body.ToArray())
                {
                    ExpiresAt = change.ExpiresAt,
                    UpdatedBy = entry.Author,
                });
        }
        catch (Exception e) when (e is DamagedEntryException or DamagedStateException)
        {
            // The write has succeeded, so its response is still sent, without the documents.
            return [];
        }
    }

    /// <summary>
    /// Applies the patch to the document of its queued put, or else to the committed one. The change is a put that requires the same
    /// version, or a check that refuses the write while the document has that version. For a queued put, the node sets that version
    /// (<see cref="PendingWrite.Basis"/>).
    /// </summary>
    /// <exception cref="WorkBudgetException">The patch takes too much work.</exception>
    internal Computation Apply(TargetedPatch patch, IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work)
    {
        var basis = FindBasis(patch.Target, bases);
        if (patch.Upsert is not { } upsert)
        {
            return Update(patch, basis, work);
        }

        var (created, refusal) = upsert.Create(limits, reader.Collation, work);
        if (refusal is not null)
        {
            return Computation.Of(refusal);
        }

        if (patch.IsByValue)
        {
            return UpsertByValue(patch, created!, basis, work);
        }

        var creation = patch.Target with { Condition = new Condition.Unchanged(Version: null), Body = created, Expiry = upsert.Expiry };
        return basis is null ? Computation.Of([creation]) : Update(patch, basis, work);
    }

    /// <summary>
    /// Computes the patches of a request within their budget, because a few bytes of operations can copy and search a large document a
    /// thousand times.
    /// </summary>
    /// <exception cref="WorkBudgetException">The patches take too much work.</exception>
    internal ValueTask<Computation> Compute(ClientId client, Deadline deadline, Func<WorkBudget, Computation> compute) =>
        scheduler.Writes.Run(client, deadline, WorkBudget.OfBytes(limits.MaxPatchWork), compute);

    private static Computation Refuse(Change.Put put, Position? seen, Refusal refusal) =>
        Computation.Of([new Change.Check(put.Collection, put.Id, new Condition.Unchanged(seen), refusal)]);

    private static Computation RefuseMismatch(TargetedPatch patch, Basis? basis)
    {
        var put = patch.Target;
        if (patch.IsCandidate)
        {
            // Wait for a queued put, and try again: the put may still fail, and leave a document that matches.
            return basis is { IsQueued: true }
                ? patch.TryAgainAt(put.Id, waitsForQueued: true)
                : Computation.Of(new DocumentRefusal.NoMatch());
        }

        var isNotFound = basis is null && put.Condition is null;
        return Refuse(put, basis?.Document.Version, isNotFound ? new Refusal.NotFound() : new Refusal.PreconditionFailed());
    }

    private Basis? FindBasis(Change.Put target, IReadOnlyDictionary<DocumentName, QueuedPut> bases)
    {
        if (bases.GetValueOrDefault(DocumentName.Of(target))?.Put is { } queued)
        {
            return new(new StoredDocument(target.Id, Version: default, UpdatedAt: 0, queued.Body.ToArray()), queued.Expiry, IsQueued: true);
        }

        var stored = target.Id == TargetedPatch.UnknownId ? null : reader.Get(target.Collection, target.Id).Document;
        return stored is null ? null : new(stored, Expiry.At(stored.ExpiresAt), IsQueued: false);
    }

    private Computation Update(TargetedPatch patch, Basis? basis, WorkBudget work)
    {
        var put = patch.Target;
        if (basis is not { Document: var document }
            || !Condition.Holds(put.Condition, document.Version)
            || patch.Where?.Matches(AsFiltered(patch, document, work), reader, work) == false
            || patch.Bound?.Includes(document) == false)
        {
            return RefuseMismatch(patch, basis);
        }

        var unchanged = new Condition.Unchanged(document.Version);
        if (patch.Instead is { } other)
        {
            return Computation.Of([other with { Condition = unchanged }]);
        }

        var (body, fault) = patch.Patch.Apply(document.Body, limits, reader.Collation, work);
        if (fault is not null)
        {
            return Refuse(put, document.Version, new Refusal.PatchFailed(fault));
        }

        return Computation.Of([new Change.Put(put.Collection, put.Id, unchanged, body, Expiry.Resolve(put.Expiry, basis.Expiry))]);
    }

    /// <summary>A condition on a named document sees the fields that the update fills in. A search has seen only the stored ones.</summary>
    private StoredDocument AsFiltered(TargetedPatch patch, StoredDocument document, WorkBudget work)
    {
        if (patch is not { IsCandidate: false, Patch: Patch.Update { Preparation: { Fills.Count: > 0 } preparation } })
        {
            return document;
        }

        var stored = EditableValue.Of(document.Body);
        var (filled, _) = preparation.Fill(stored, limits, work);
        return filled is null || filled == stored ? document : document with { Body = filled.Text.ToArray() };
    }

    /// <summary>Updates the holder of the value under that document's lock, or creates a holder under the lock of the value.</summary>
    private Computation UpsertByValue(TargetedPatch patch, byte[] created, Basis? basis, WorkBudget work)
    {
        var put = patch.Target;
        var (value, refusal) = patch.Upsert!.FindValue(put.Collection, created, reader, work);
        if (refusal is not null)
        {
            return Computation.Of(refusal);
        }

        work.Read(basis?.Document.Body.Length ?? 0);
        if (basis is not null && value!.IsHeldBy(basis.Document.Body))
        {
            return Update(patch, basis, work);
        }

        if (reader.FindHolder(put.Collection, value!.UniqueEntry) is { } holder)
        {
            return patch.TryAgainAt(holder, waitsForQueued: holder == put.Id);
        }

        if (put.Id != value.LockId)
        {
            return patch.TryAgainAt(value.LockId, waitsForQueued: true);
        }

        if (new UnindexedMatches(value, reader).Check(patch.Where!.Filter, created, work) is { } unseen)
        {
            return Computation.Of(unseen);
        }

        var isFree = new Condition.ValueIsFree(value.UniqueEntry.Constraint, value.Key.ToBytes());
        return Computation.Of([put with { Id = patch.Upsert.NewId, Condition = isFree, Body = created, Expiry = patch.Upsert.Expiry }]);
    }

    /// <summary>The version from which a patch is computed. A queued one has only its id and its body.</summary>
    private sealed record Basis(StoredDocument Document, Expiry? Expiry, bool IsQueued);
}
