using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage;
using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Advances the replicated record with each step. The entry that creates the record has the request's idempotency key as well, so the key
/// cannot serve another write, and a key that has no record is still recognized.
/// </summary>
internal sealed class RecordLedger : StepLedger
{
    private readonly Node _node;
    private readonly DocumentReader _reader;
    private readonly BulkChangeProgress _progress;
    private readonly RecordLink _link;
    private IdempotencyKey? _nextKey;

    public RecordLedger(Node node, DocumentReader reader, BulkChangeProgress progress, IdempotencyKey? key)
    {
        var bulkChange = progress.BulkChange;
        var created = bulkChange.Start.Record?.Version.Created;
        _node = node;
        _reader = reader;
        _progress = progress;
        _link = new RecordLink(reader, bulkChange.Query.Collection, bulkChange.Operation.Kind, created, key?.Hash);

        // Each part has a new key from a relay. It is stored, because it tells the relay whether an earlier try may have written.
        _nextKey = created is null || key is { Hash.IsRelays: true } ? key : null;
        IsResumable = created is not null || key is not null;
    }

    public override IdempotencyKey? NextKey => _nextKey;

    public override bool IsResumable { get; }

    public override async ValueTask<WriteResult?> CatchUp(WriteAttempt attempt)
    {
        try
        {
            var record = _link.Read();
            if (IsGone(record))
            {
                // A deposed leader lacks what its successor has stored.
                if (await _node.ConfirmRead(attempt.Deadline.Remaining, attempt.Caller.Revoked) is null)
                {
                    return new WriteResult.NotLeader();
                }

                record = _link.Read();
            }

            return IsGone(record) ? new DocumentRefusal.RecordGone() : ContinueFrom(record);
        }
        catch (DamagedStateException e)
        {
            _node.ReportDamage(e.Damage);
            return new WriteResult.NotLeader();
        }
    }

    public override bool IsOvertaken() => _link.Read()?.Version != _link.Version;

    public override Change? AdvanceTo(BulkProgress next) => _link.AdvanceTo(next);

    public override void MarkWritten(Position entry, BulkProgress next)
    {
        _nextKey = null;
        if (AdvanceTo(next) is not null)
        {
            _link.MarkAdvanced(entry);
            _progress.Record = _link.Version;
        }
    }

    public override bool TryContinueAfterReplay()
    {
        _nextKey = null;
        return _link.Read() is not null;
    }

    /// <summary>The record has expired, or the cluster was restored from a state before the request's cursor.</summary>
    private bool IsGone(BulkRecord? record) =>
        _link.ExpectsRecord && record?.Progress.Counts.Includes(_progress.BulkChange.CountsOfCursor) != true;

    private WriteResult? ContinueFrom(BulkRecord? record)
    {
        if (record is null || record.Version == _link.Version)
        {
            return null;
        }

        if (!_link.Fits(record))
        {
            return _link.ExpectsRecord
                ? new DocumentRefusal.Unclear("cursor", "The cursor is from another kind of change. Send it with the request that got it.")
                : Committed(record.Version.Advanced, new Outcome.KeyMismatch());
        }

        if (!_link.ExpectsRecord)
        {
            _nextKey = null; // the entry that created the record has stored the key
        }

        _link.ContinueFrom(record);
        _progress.ContinueFrom(record, Committed(record.Version.Advanced, new Outcome.Done([], [])));
        _progress.Began ??= FindFirstStepOfPart(record);
        return null;
    }

    /// <summary>Returns the first step after the request's cursor, which another attempt has written; null if none is known.</summary>
    private Position? FindFirstStepOfPart(BulkRecord record)
    {
        var start = _progress.BulkChange.Start;
        if (_progress.Counts.Changed == 0)
        {
            return null;
        }

        if (start is { Record: null, FirstStep: null })
        {
            return record.Progress.FirstStep;
        }

        return _reader.FindStepAfter(_progress.Name!, start.Record?.Version.Advanced.Index ?? record.Version.Created.Index - 1);
    }

    /// <summary>Returns the result of an entry that another attempt has written. At least a majority has that entry.</summary>
    private WriteResult.Applied Committed(Position entry, Outcome outcome)
    {
        var voters = _node.Status.View.Configuration!.Voters.Count;
        return new(entry, outcome, Acks: (voters / 2) + 1, voters);
    }
}
