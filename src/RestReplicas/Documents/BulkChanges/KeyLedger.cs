using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// The ledger below <see cref="ClusterLevel.BulkRecords"/>, during the upgrade from 1.0.2776. Each step has the key that this release gives
/// it, so neither release repeats a step of the other. Nothing says how far another attempt has come, so only a cursor continues.
/// </summary>
internal sealed class KeyLedger(IdempotencyKey? key) : StepLedger
{
    /// <summary>
    /// Stores a refusal, because 1.0.2776 would take the ids of a success for a step's documents. The request succeeds nevertheless.
    /// </summary>
    private static readonly Change.Check NoChange = CommandProposer.CheckOfNothing with { Refusal = new Refusal.NotFound() };

    private int _steps;

    public override IdempotencyKey? NextKey => _steps == 0 ? key : key?.Derive($"{_steps}");

    public override bool IsResumable => false;

    public override ValueTask<WriteResult?> CatchUp(WriteAttempt attempt) => default;

    public override bool IsOvertaken() => false;

    public override Change? AdvanceTo(BulkProgress next) => null;

    public override void MarkWritten(Position entry, BulkProgress next) => _steps++;

    public override bool TryContinueAfterReplay() => false;

    /// <summary>Without an entry under its key, a repeat of a request that has changed nothing would change newer matches.</summary>
    public override Change? LastChange() => key is not null && _steps == 0 ? NoChange : null;
}
