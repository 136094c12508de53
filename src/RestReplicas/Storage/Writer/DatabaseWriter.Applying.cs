using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

// Applies committed entries on the writer thread, until the state turns out to be damaged.
public sealed partial class DatabaseWriter
{
    /// <summary>The time limit for applying entries in a transaction. It is short, because a vote may be waiting to be saved.</summary>
    private static readonly TimeSpan ApplyLimit = TimeSpan.FromMilliseconds(20);

    /// <summary>The shorter limit for a transaction that also saves entries, because clients wait for these.</summary>
    private static readonly TimeSpan ApplyLimitBesideSaves = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// The size from which one entry may take far longer than these limits, for example with thousands of unique values. Saves and small
    /// entries are committed before such an entry begins, so that their clients do not wait for it.
    /// </summary>
    private const int LargeEntryBytes = 32 * 1024;

    private StoreCallbacks _callbacks = null!; // until the start

    private bool IsDamaged => _damage.IsDamaged;

    private bool IsNextEntryLarge => _log.PeekUnapplied(_stateMachine.LastIndex + 1) is { } next && IsLarge(next);

    private static bool IsLarge(Entry entry) => entry.Payload.Length >= LargeEntryBytes;

    /// <summary>Applies committed entries inside a transaction: at least one, and more until the time limit.</summary>
    private AppliedRun ApplyEntries(long through, TimeSpan limit)
    {
        var run = new AppliedRun(Entries: [], Bytes: [], Digests: []);
        var started = _time.GetTimestamp();
        Entry? first = null;
        _stateMachine.Begin();
        foreach (var entry in _log.ReadUnapplied(_stateMachine.LastIndex + 1, through))
        {
            first ??= entry;
            if (IsLarge(entry) && !IsLarge(first))
            {
                break;
            }

            run.Entries.Add(_stateMachine.Apply(entry));
            run.Bytes.Add(entry.Payload.Length + _stateMachine.OutcomeBytes);
            if (entry.Index % _callbacks.DigestEvery == 0)
            {
                run.Digests.Add(_stateMachine.Digest);
            }

            if (_time.GetElapsedTime(started) >= limit)
            {
                break;
            }
        }

        _stateMachine.Finish();
        _directory.States.Announce(_stateMachine.State, _stateMachine.Changed);
        if (run.Digests.Count == 0 || run.Digests[^1] != _stateMachine.Digest)
        {
            run.Digests.Add(_stateMachine.Digest);
        }

        return run;
    }

    private void ReportApplied(AppliedRun run)
    {
        _directory.States.Publish(_directory.States.Newest);
        _callbacks.Applied(run.Entries, run.Digests);
        var changed = false;
        for (var i = 0; i < run.Entries.Count; i++)
        {
            changed |= _log.RecordApplied(run.Entries[i].Position.Index, run.Bytes[i]);
        }

        if (changed)
        {
            _callbacks.Report(_log.Bounds);
        }
    }

    /// <summary>Publishes the state that was opened. Returns why it is damaged; null if it is not.</summary>
    private string? PublishOpened()
    {
        try
        {
            _directory.States.Publish(_stateMachine.State);
            return null;
        }
        catch (Exception e) when (DamageEvidence.Evidence(e) is { } reason)
        {
            return reason.Why;
        }
    }

    /// <summary>The entries that one transaction has applied.</summary>
    /// <param name="Bytes">The size of each entry with its outcome.</param>
    private sealed record AppliedRun(List<AppliedEntry> Entries, List<long> Bytes, List<StateDigest> Digests);
}
