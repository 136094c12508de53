using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Keeps the attempts of one bulk change from passing a document twice. An instance belongs to one attempt.</summary>
internal abstract class StepLedger
{
    /// <summary>The idempotency key of the attempt's next entry; null if it needs none.</summary>
    public abstract IdempotencyKey? NextKey { get; }

    /// <summary>Whether the same request, sent to another leader, continues where this attempt ends.</summary>
    public abstract bool IsResumable { get; }

    /// <summary>Moves the attempt to where other attempts have brought the change. Returns null unless the attempt must end.</summary>
    public abstract ValueTask<WriteResult?> CatchUp(WriteAttempt attempt);

    /// <summary>Whether another attempt has advanced the change since this one has caught up.</summary>
    public abstract bool IsOvertaken();

    /// <summary>Returns the change that stores the progress in a step's entry; null if none is stored.</summary>
    public abstract Change? AdvanceTo(BulkProgress next);

    /// <summary>Notes that the attempt's entry was applied.</summary>
    public abstract void MarkWritten(Position entry, BulkProgress next);

    /// <summary>Notes that <see cref="NextKey"/> was stored already. Returns whether it is known how far that attempt has come.</summary>
    public abstract bool TryContinueAfterReplay();

    /// <summary>Returns the change that must be stored under <see cref="NextKey"/> before the attempt ends; null if none.</summary>
    public virtual Change? LastChange() => null;
}
