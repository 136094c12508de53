using RestReplicas.Replication.Pending;
using RestReplicas.Storage.History;

namespace RestReplicas.Documents;

/// <summary>Why a write was refused before it reached the node's queue. A closed set.</summary>
public abstract record DocumentRefusal : WriteResult.Refused
{
    /// <summary>The queue is full.</summary>
    public sealed record Overloaded : DocumentRefusal;

    /// <summary>The patches take more work than allowed.</summary>
    public sealed record TooMuchWork : DocumentRefusal;

    /// <summary>Checking the documents against their schemas takes more work than allowed.</summary>
    public sealed record TooCostlyToCheck : DocumentRefusal;

    /// <summary>The request does not tell clearly which documents to change.</summary>
    public sealed record Unclear(string Filter, string Why) : DocumentRefusal;

    /// <summary>No document matches the filter of an update.</summary>
    public sealed record NoMatch : DocumentRefusal;

    /// <summary>The search for the document to update had to stop.</summary>
    public sealed record SearchStopped(QueryStop Stop) : DocumentRefusal;

    /// <summary>An upsert's update does not fit the document that its filter describes.</summary>
    public sealed record CannotCreate(PatchError Error) : DocumentRefusal;

    /// <summary>The write is valid, but not possible yet.</summary>
    public sealed record NotReady(string Why) : DocumentRefusal;

    /// <summary>One change of a batch was refused.</summary>
    public sealed record OperationRefused(int Number, WriteResult Refusal) : DocumentRefusal;

    /// <summary>The write must begin again with other locks. No client gets this result.</summary>
    public sealed record NeedsLocks : DocumentRefusal;

    /// <summary>Another attempt has advanced the bulk change, so the step must begin elsewhere. No client gets this result.</summary>
    public sealed record Overtaken : DocumentRefusal;

    /// <summary>The record that the cursor of a bulk change leads to is no longer stored.</summary>
    public sealed record RecordGone : DocumentRefusal;

    /// <summary>The state to restore was never stored whole.</summary>
    public sealed record NotStored(HistoryGap Gap) : DocumentRefusal;

    /// <summary>The restore point is no longer stored.</summary>
    /// <param name="First">The first restore point that is still stored; null if there is none yet.</param>
    public sealed record HistoryGone(RestorePoint? First) : DocumentRefusal;
}
