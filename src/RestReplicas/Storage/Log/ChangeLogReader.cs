using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

/// <summary>Reads changes from log entries and their outcomes. Must be used inside a transaction.</summary>
internal sealed class ChangeLogReader(SqliteConnection connection, EntryReader entries)
{
    private readonly SqliteStatement _ends = connection.Prepare(LogEnds.Query);
    private readonly SqliteStatement _outcomes = connection.Prepare(OutcomeRow.Query);
    private readonly ErasureTable _erasures = new(connection);

    /// <summary>
    /// Reads at most <paramref name="most"/> entries and <paramref name="maxBytes"/> of payload, but at least one entry if
    /// there is one. Throws <see cref="DamagedEntryException"/> or <see cref="DamagedStateException"/> if entries or
    /// outcomes are damaged or missing.
    /// </summary>
    public ChangeLogPage Read(Position since, int most, int maxBytes)
    {
        var (applied, oldest, termAtIndex) = LogEnds.Read(_ends, since.Index);

        // Terms never decrease along the log, so no later entry can have a lower term than the applied one.
        var isAhead = since.Index > applied.Index;
        var isForeign = isAhead ? since.Term < applied.Term : since.Term != termAtIndex;
        if (isForeign)
        {
            return new ChangeLogPage.Foreign(applied);
        }

        if (isAhead)
        {
            return new ChangeLogPage.Ahead(applied);
        }

        if (since.Index < oldest.Index)
        {
            return new ChangeLogPage.Gone(applied, oldest);
        }

        var last = Math.Min(applied.Index, since.Index + most);
        return Read(since, applied, last, maxBytes);
    }

    /// <summary>Reads the changes after an index, as far as the log has them.</summary>
    public ChangeLogPage.Held ReadAfter(long index, int most, int maxBytes)
    {
        var (applied, oldest, term) = LogEnds.Read(_ends, index);
        var since = index < oldest.Index ? oldest : new Position(term, index);
        return since.Index >= applied.Index
            ? new(applied, Changes: [], Through: applied)
            : Read(since, applied, Math.Min(applied.Index, since.Index + most), maxBytes);
    }

    private ChangeLogPage.Held Read(Position since, Position applied, long last, int maxBytes)
    {
        var read = entries.Read(since.Index + 1, last, maxBytes);
        if (read.Count == 0)
        {
            if (since.Index != applied.Index)
            {
                throw new DamagedEntryException(since with { Index = since.Index + 1 });
            }

            return new(applied, Changes: [], Through: since);
        }

        var outcomes = ReadOutcomes(read[0].Index, read[^1].Index);
        var changes = new List<ChangeSet>();
        _erasures.Load();
        foreach (var entry in read.Where(entry => entry.Kind == EntryKind.Command))
        {
            if (!outcomes.TryGetValue(entry.Index, out var outcome))
            {
                throw new DamagedStateException($"The outcome of the entry at {entry.Position} is missing.");
            }

            if (outcome is Outcome.Done done && ChangesOf(entry, done) is { Changes.Count: > 0 } made)
            {
                changes.Add(made);
            }
        }

        return new(applied, changes, read[^1].Position);
    }

    private Dictionary<long, Outcome> ReadOutcomes(long first, long last)
    {
        var outcomes = new Dictionary<long, Outcome>();
        _outcomes.Bind(1, first);
        while (_outcomes.Step() && OutcomeRow.FirstIndexOf(_outcomes) <= last)
        {
            OutcomeRow.Read(_outcomes, outcomes);
        }

        _outcomes.Reset();
        return outcomes;
    }

    private ChangeSet ChangesOf(Entry entry, Outcome.Done done)
    {
        var made = new List<CommittedChange>();
        var command = CommandCodec.Decode(entry.Payload);
        for (var i = 0; i < command.Changes.Count; i++)
        {
            var change = command.Changes[i];
            if (IsReported(change, done, i))
            {
                var put = change as Change.Put;
                var isErased = _erasures.Contains(change.Collection, change.Id, entry.Index);
                var body = put is null || isErased ? default : put.Body;
                var expiresAt = put?.Expiry?.From(entry.Timestamp);
                made.Add(new CommittedChange(change.Collection, change.Id, done.Results[i], body, expiresAt) { IsErased = isErased });
            }
        }

        // Report no author for a Forget: it removes the row of a hidden document, but did not delete the document.
        var hasAuthor = !command.Author.IsEmpty && command.Changes is not [Change.Forget, ..];
        return new(entry.Position, entry.Timestamp, made) { Author = hasAuthor ? Encoding.UTF8.GetString(command.Author.Span) : null };
    }

    /// <summary>Whether readers of changes see this change of a command.</summary>
    /// <param name="number">The number of the change in its command, from 0.</param>
    private static bool IsReported(Change change, Outcome.Done done, int number) => change switch
    {
        Change.Put or Change.Delete => true,
        Change.RemoveHidden or Change.Forget => done.Results[number] == ChangeResult.Deleted,
        Change.DeleteAll => done.CountEmptied() > 0,
        _ => false,
    };

    /// <param name="Oldest">The base of the log.</param>
    /// <param name="TermAtIndex">The term that the log has at the requested index; 0 if it has none.</param>
    private readonly record struct LogEnds(Position Applied, Position Oldest, Term TermAtIndex)
    {
        public const string Query = """
            SELECT a.idx, a.term, b.idx, b.term, ifnull((SELECT term FROM terms WHERE first <= ?1 ORDER BY first DESC LIMIT 1), 0)
            FROM applied a, base b
            """;

        public static LogEnds Read(SqliteStatement query, long index)
        {
            query.Bind(1, index).Step();
            var applied = new Position(new Term(query.Long(1)), query.Long(0));
            var oldest = new Position(new Term(query.Long(3)), query.Long(2));
            var termAtIndex = new Term(query.Long(4));
            query.Reset();
            return new(applied, oldest, termAtIndex);
        }
    }
}
