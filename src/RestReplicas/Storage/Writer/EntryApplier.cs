using RestReplicas.Storage.Log;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>Applies committed entries inside a transaction, and publishes the new state when the transaction has committed.</summary>
internal sealed class EntryApplier(
    LogStore log, StateMachine state, PublishedStates published, DamageLatch damage, StoreCallbacks callbacks, TimeProvider time)
{
    public long LastApplied => state.LastIndex;

    public bool IsNextEntryLarge => log.PeekUnapplied(state.LastIndex + 1) is { } next && IsLarge(next);

    /// <summary>Whether an entry up to this index is saved and not applied. A damaged state is not changed.</summary>
    public bool CanApply(long through) => !damage.IsDamaged && Math.Min(through, log.LastIndex) > state.LastIndex;

    /// <summary>
    /// Applies at least one entry, and more until the time limit. A large entry does not follow small ones, so that their clients do not
    /// wait for it.
    /// </summary>
    public AppliedRun Apply(long through, TimeSpan limit)
    {
        var run = new AppliedRun(Entries: [], Bytes: [], Weights: [], Digests: []);
        var started = time.GetTimestamp();
        Entry? first = null;
        state.Begin();
        foreach (var entry in log.ReadUnapplied(state.LastIndex + 1, Math.Min(through, log.LastIndex)))
        {
            first ??= entry;
            if (IsLarge(entry) && !IsLarge(first))
            {
                break;
            }

            Apply(entry, run);
            if (time.GetElapsedTime(started) >= limit)
            {
                break;
            }
        }

        state.Finish();
        published.Announce(state.State, state.Changed);
        if (run.Digests.Count == 0 || run.Digests[^1] != state.Digest)
        {
            run.Digests.Add(state.Digest);
        }

        return run;
    }

    /// <summary>Must be called after the transaction of <see cref="Apply(long, TimeSpan)"/> has committed.</summary>
    public void Publish(AppliedRun run)
    {
        published.Publish(published.Newest);
        callbacks.Applied(run.Entries, run.Digests);
        var haveBoundsChanged = false;
        for (var i = 0; i < run.Entries.Count; i++)
        {
            haveBoundsChanged |= log.RecordApplied(run.Entries[i].Position.Index, run.Bytes[i]);
        }

        if (haveBoundsChanged)
        {
            callbacks.Report(log.Bounds);
        }
    }

    private static bool IsLarge(Entry entry) => entry.Payload.Length >= WriteWeight.LargeBytes;

    private void Apply(Entry entry, AppliedRun run)
    {
        run.Entries.Add(state.Apply(entry));
        run.Bytes.Add(entry.Payload.Length + state.OutcomeBytes);
        run.Weights.Add(state.Weight);
        if (entry.Index % callbacks.DigestEvery == 0)
        {
            run.Digests.Add(state.Digest);
        }
    }
}

/// <summary>The entries that one transaction has applied.</summary>
/// <param name="Bytes">The size of each entry with its outcome.</param>
internal sealed record AppliedRun(List<AppliedEntry> Entries, List<long> Bytes, List<WriteWeight> Weights, List<StateDigest> Digests);
