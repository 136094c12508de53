using RestReplicas.Common;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>What a request does to each document of a <see cref="BulkChange"/>. An instance belongs to one request.</summary>
public abstract class BulkOperation
{
    public abstract BulkKind Kind { get; }

    /// <summary>Whether the operation writes documents, so that the request counts among the patches of a node.</summary>
    public abstract bool WritesDocuments { get; }

    /// <summary>Whether documents that do not fit the schema are written nevertheless.</summary>
    public virtual bool WritesInvalidDocuments => false;

    /// <summary>Whether a document can be changed before or after its turn, because a second decision finds nothing to do.</summary>
    public virtual bool CanChangeInAnyOrder => false;

    /// <summary>Returns the number of documents that the operation should have changed, and has not.</summary>
    public int CountLeftOut(BulkCounts counts) => counts.Skipped + counts.Conflicts + (WritesInvalidDocuments ? 0 : counts.Invalid);

    /// <summary>Called on the leader before each attempt. Returns null if the operation can begin, otherwise the reason why not.</summary>
    public virtual ValueTask<WriteResult?> Prepare(Deadline deadline) => default;

    /// <summary>Decides about one document. A change must require the version from which it was computed.</summary>
    /// <exception cref="WorkBudgetException">The document takes more work than is left.</exception>
    public abstract Decision Decide(string collection, StoredDocument document, WorkBudget work);

    /// <summary>Returns the changes that follow the last document. Each gets a log entry of its own, and must be safe to repeat.</summary>
    public virtual IEnumerable<Change> FinalChanges(DocumentQuery query) => [];

    /// <summary>What happens to one document.</summary>
    /// <param name="Change">Null if the document stays as it is.</param>
    public readonly record struct Decision(Change? Change)
    {
        /// <summary>The stored row that the change replaces or deletes, even if it is hidden; null if there is none.</summary>
        public StoredDocument? Replaced { get; private init; }

        /// <summary>Why the document stays although it is not as the client wants it; null unless it is skipped.</summary>
        public string? Reason { get; private init; }

        /// <summary>Whether the client has not asked to change such a document, so that it is only reported.</summary>
        public bool IsKept { get; private init; }

        public static Decision NothingToDo => new(Change: null);

        public static Decision Skip(string reason) => new(Change: null) { Reason = reason };

        public static Decision Keep(string reason) => new(Change: null) { Reason = reason, IsKept = true };

        public static Decision Write(Change change, StoredDocument? replaced) => new(change) { Replaced = replaced };
    }
}
