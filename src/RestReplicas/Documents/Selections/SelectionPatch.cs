using RestReplicas.Documents.Patches;
using RestReplicas.Storage;

namespace RestReplicas.Documents.Selections;

/// <summary>Patches each document, and skips those that the patch does not fit.</summary>
public sealed class SelectionPatch(Patch patch, DocumentOptions limits) : SelectionOperation
{
    public Patch Patch => patch;

    public override bool WritesDocuments => true;

    public override Decision Decide(string collection, StoredDocument document, PatchBudget work)
    {
        work.Allow(4L * document.Body.Length); // enough for ordinary patches, so that only costly ones use up the limit
        if (patch.Apply(document.Body, limits, work).Body is not { } body)
        {
            return Decision.Skip;
        }

        var unchanged = new Condition.Unchanged(document.Version);
        return Decision.Write(new Change.Put(collection, document.Id, unchanged, body, Expiry.At(document.ExpiresAt)));
    }
}
