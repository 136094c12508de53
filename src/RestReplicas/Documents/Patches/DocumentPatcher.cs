using RestReplicas.Storage.State;

namespace RestReplicas.Documents.Patches;

/// <summary>Applies patches to committed documents.</summary>
public sealed class DocumentPatcher(DocumentReader reader, WorkThreads threads, DocumentOptions limits)
{
    /// <summary>
    /// Applies the patch to the committed document. Returns a put that requires the same version, or a check that refuses
    /// the write while the document has that version.
    /// </summary>
    /// <param name="put">The change, without its body. If it has no expiry, the document keeps its own.</param>
    /// <exception cref="PatchBudgetException">The patch takes too much work.</exception>
    public Change Apply(Change.Put put, Patch patch, PatchBudget work)
    {
        if (reader.Get(put.Collection, put.Id).Document is not { } document)
        {
            return Refuse(put, seen: null, put.Condition is null ? new Refusal.NotFound() : new Refusal.PreconditionFailed());
        }

        if (put.Condition is Condition.AtVersion at && !at.Versions.Contains(document.Version))
        {
            return Refuse(put, document.Version, new Refusal.PreconditionFailed());
        }

        var (body, fault) = patch.Apply(document.Body, limits, work);
        if (fault is not null)
        {
            return Refuse(put, document.Version, new Refusal.PatchFailed(fault));
        }

        var expiry = put.Expiry ?? Expiry.At(document.ExpiresAt);
        return new Change.Put(put.Collection, put.Id, new Condition.Unchanged(document.Version), body, expiry);
    }

    /// <summary>Returns the document at that version, or null if it has changed since.</summary>
    public ReadOnlyMemory<byte>? Read(DocumentName name, Position version) =>
        reader.Get(name.Collection, name.Id).Document is { } document && document.Version == version
            ? document.Body
            : default(ReadOnlyMemory<byte>?);

    /// <summary>Computes changes on a dedicated thread, where they delay nobody, with all the work that a request may take.</summary>
    internal Task<IReadOnlyList<Change>> ComputeLarge(Func<PatchBudget, IReadOnlyList<Change>> compute) =>
        threads.Run(() => compute(new PatchBudget(limits.MaxPatchWork)));

    private static Change.Check Refuse(Change.Put put, Position? seen, Refusal refusal) =>
        new(put.Collection, put.Id, new Condition.Unchanged(seen), refusal);
}
