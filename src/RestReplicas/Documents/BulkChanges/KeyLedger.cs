using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// The ledger below <see cref="ClusterLevel.BulkRecords"/>, during the upgrade from 1.0.2776. Each step has the key that this release gives
/// it, so neither release repeats a step of the other. Nothing says how far another attempt has come, so only a cursor continues.
/// </summary>
internal sealed class KeyLedger(BulkChangeProgress progress, IdempotencyKey? key) : StepLedger
{
    private int _steps;

    public override IdempotencyKey? NextKey => _steps == 0 ? key : key?.Derive($"{_steps}");

    public override bool IsResumable => false;

    public override ValueTask<WriteResult?> CatchUp(WriteAttempt attempt) => default;

    public override bool IsOvertaken() => false;

    public override Change? AdvanceTo(BulkProgress next) => null;

    public override void MarkWritten(Position entry, BulkProgress next) => _steps++;

    public override bool TryContinueAfterReplay() => false;

    /// <summary>
    /// Returns the end of the request, so that a repeat changes no newer matches, even if this request has changed nothing. Without it, a
    /// leader of 1.0.2776 would continue after the last step. That release reads the end from the id of a check, which this one never does.
    /// </summary>
    public override Change? LastChange()
    {
        if (key is null || (key.Hash.IsRelays && _steps > 0))
        {
            return null;
        }

        var (_, skipped, kept, invalid, conflicts) = progress.Counts;
        var next = progress.ToCursor()?.Id;
        var end = string.Create(CultureInfo.InvariantCulture, $"\u007f{int.MaxValue} {skipped + kept} {next} {invalid} {conflicts}");
        return new Change.Check(progress.BulkChange.Query.Collection, end, new Condition.Absent());
    }
}
