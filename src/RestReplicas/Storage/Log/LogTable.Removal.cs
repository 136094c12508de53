using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Log;

// Removes entries: old ones, those that a new leader does not have, and damaged ones.
internal sealed partial class LogTable
{
    private readonly SqliteStatement _remove = connection.Prepare("DELETE FROM log WHERE idx >= ?1");
    private readonly SqliteStatement _removeTerms = connection.Prepare("DELETE FROM terms WHERE first >= ?1");
    private readonly SqliteStatement _termAt = connection.Prepare("SELECT term FROM terms WHERE first <= ?1 ORDER BY first DESC LIMIT 1");
    private readonly SqliteStatement _moveConfiguration = connection.Prepare("""
        UPDATE base SET configuration_idx = newest.idx, configuration = newest.payload
        FROM (SELECT idx, payload FROM log WHERE kind = 2 AND idx BETWEEN ?1 AND ?2 ORDER BY idx DESC LIMIT 1) newest
        """);
    private readonly SqliteStatement _moveBase = connection.Prepare(
        "UPDATE base SET idx = ?1, term = ?2, timestamp = ifnull((SELECT timestamp FROM log WHERE idx = ?1), timestamp)");
    private readonly SqliteStatement _trim = connection.Prepare("DELETE FROM log WHERE idx BETWEEN ?1 AND ?2");
    private readonly SqliteStatement _trimOutcomes = connection.Prepare("DELETE FROM outcomes WHERE last <= ?1");

    /// <summary>Replaces a damaged entry with an intact copy. Does nothing if the log does not contain its position.</summary>
    public void Repair(Entry intact)
    {
        if (intact.Index > Base && intact.Index <= LastIndex && TermAt(intact.Index) == intact.Term.Value)
        {
            _trim.Bind(1, intact.Index).Bind(2, intact.Index).Run();
            Insert(intact);
        }
    }

    public void RemoveFrom(long index)
    {
        Ensure.That(index > Base, "what is trimmed was committed, and is never removed");
        _remove.Bind(1, index).Run();
        _removeTerms.Bind(1, index).Run();
        _ends.LastTerm = TermAt(index - 1);
        _ends.LastIndex = index - 1;
    }

    /// <summary>Removes entries up to an index with their outcomes, but not their terms.</summary>
    public void TrimThrough(long index)
    {
        Ensure.That(index > Base && index <= LastIndex, "a log is trimmed no further than it goes");
        _moveConfiguration.Bind(1, Base + 1).Bind(2, index).Run();
        _moveBase.Bind(1, index).Bind(2, TermAt(index)).Run();
        _trim.Bind(1, Base + 1).Bind(2, index).Run();
        _trimOutcomes.Bind(1, index).Run();
        _ends.Base = index;
    }

    private long TermAt(long index)
    {
        var term = _termAt.Bind(1, index).Step() ? _termAt.Long(0) : 0;
        _termAt.Reset();
        return term;
    }
}
