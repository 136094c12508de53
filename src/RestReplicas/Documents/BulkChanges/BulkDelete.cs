using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Deletes each document.</summary>
public sealed class BulkDelete : BulkOperation
{
    public override BulkKind Kind => BulkKind.Deletion;

    public override bool WritesDocuments => false;

    public override Decision Decide(string collection, StoredDocument document, WorkBudget work) =>
        Decision.Write(new Change.Delete(collection, document.Id, new Condition.Unchanged(document.Version)), document);
}
