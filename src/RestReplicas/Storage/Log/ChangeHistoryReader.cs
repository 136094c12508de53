using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.Log;

/// <summary>Reads changes from log entries and their outcomes. Must be used inside a transaction.</summary>
internal sealed class ChangeHistoryReader(SqliteConnection connection, EntryReader entries)
{
    private readonly SqliteStatement _ends = connection.Prepare("""
        SELECT a.idx, a.term, b.idx, b.term, ifnull((SELECT term FROM terms WHERE first <= ?1 ORDER BY first DESC LIMIT 1), 0)
        FROM applied a, base b
        """);

    private readonly SqliteStatement _outcomes = connection.Prepare(OutcomeRow.Query);

    /// <summary>
    /// Reads at most <paramref name="most"/> entries and <paramref name="maxBytes"/> of payload, but at least one entry if
    /// there is one. Throws <see cref="DamagedEntryException"/> or <see cref="DamagedStateException"/> if entries or
    /// outcomes are damaged or missing.
    /// </summary>
    public ChangeHistory Read(Position since, int most, int maxBytes)
    {
        _ends.Bind(1, since.Index).Step();
        var applied = new Position(new(_ends.Long(1)), _ends.Long(0));
        var oldest = new Position(new(_ends.Long(3)), _ends.Long(2));
        var there = new Term(_ends.Long(4));
        _ends.Reset();

        // Terms never decrease along the log, so no later entry can have a lower term than the applied one.
        var isAhead = since.Index > applied.Index;
        if (isAhead ? since.Term < applied.Term : since.Term != there)
        {
            return new ChangeHistory.Foreign(applied);
        }

        return isAhead ? new ChangeHistory.Ahead(applied)
            : since.Index < oldest.Index ? new ChangeHistory.Gone(applied, oldest)
            : Read(since, applied, Math.Min(applied.Index, since.Index + most), maxBytes);
    }

    private ChangeHistory.Held Read(Position since, Position applied, long last, int maxBytes)
    {
        var read = entries.Read(since.Index + 1, last, maxBytes);
        if (read.Count == 0)
        {
            return since.Index == applied.Index
                ? new(applied, [], since)
                : throw new DamagedEntryException(since with { Index = since.Index + 1 });
        }

        var outcomes = ReadOutcomes(read[0].Index, read[^1].Index);
        var changes = new List<ChangeSet>();
        foreach (var entry in read.Where(entry => entry.Kind == EntryKind.Command))
        {
            if (!outcomes.TryGetValue(entry.Index, out var outcome))
            {
                throw new DamagedStateException($"The outcome of the entry at {entry.Position} is missing.");
            }

            if (outcome is Outcome.Done done && Changes(entry, done) is { Count: > 0 } made)
            {
                changes.Add(new(entry.Position, entry.Timestamp, made));
            }
        }

        return new(applied, changes, read[^1].Position);
    }

    private Dictionary<long, Outcome> ReadOutcomes(long first, long last)
    {
        var outcomes = new Dictionary<long, Outcome>();
        _outcomes.Bind(1, first);
        while (_outcomes.Step() && _outcomes.Long(1) <= last)
        {
            OutcomeRow.Read(_outcomes.Long(1), _outcomes.Blob(2), outcomes);
        }

        _outcomes.Reset();
        return outcomes;
    }

    private static List<CommittedChange> Changes(Entry entry, Outcome.Done done)
    {
        var made = new List<CommittedChange>();
        var changes = CommandCodec.Decode(entry.Payload).Changes;
        for (var i = 0; i < changes.Count; i++)
        {
            if (changes[i] is Change.Put or Change.Delete
                || (changes[i] is Change.RemoveHidden or Change.Forget && done.Results[i] == ChangeResult.Deleted)
                || (changes[i] is Change.DeleteAll && done.Ids[i] != "0"))
            {
                var put = changes[i] as Change.Put;
                made.Add(new(changes[i].Collection, changes[i].Id, done.Results[i], put?.Body ?? default, put?.Expiry?.From(entry.Timestamp)));
            }
        }

        return made;
    }
}
