using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Patches each document, and skips those that the patch does not fit.</summary>
/// <param name="expiry">When the patched documents expire; null if each keeps its own expiry.</param>
public sealed class BulkPatch(Patch patch, DocumentOptions limits, Collation collation, Expiry? expiry = null) : BulkOperation
{
    public Patch Patch => patch;

    public override BulkKind Kind => BulkKind.Patch;

    public override bool WritesDocuments => true;

    /// <summary>Returns the document as the patch would leave it; null if the patch does not fit.</summary>
    public StoredDocument? Try(StoredDocument document)
    {
        try
        {
            var (body, _) = patch.Apply(document.Body, limits, collation, new WorkBudget(limits.MaxPatchWork));
            return body is null ? null : document with { Body = body };
        }
        catch (WorkBudgetException)
        {
            return null;
        }
    }

    public override Decision Decide(string collection, StoredDocument document, WorkBudget work)
    {
        work.Allow(4L * document.Body.Length); // enough for ordinary patches, so that only costly ones use up the limit
        var (body, fault) = patch.Apply(document.Body, limits, collation, work);
        if (fault is not null)
        {
            var place = fault is { Operator: null, Target: not "" } ? $"At {fault.Target}: " : "";
            return Decision.Skip(place + PatchErrorText.Of(fault));
        }

        var unchanged = new Condition.Unchanged(document.Version);
        var put = new Change.Put(collection, document.Id, unchanged, body, Expiry.Resolve(expiry, Expiry.At(document.ExpiresAt)));
        return Decision.Write(put, document);
    }
}
