using RestReplicas.Common;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>
/// Finds the documents of which this node has a matching version anywhere: present, hidden, in the history, or only in the log. An
/// instance reads one page, inside a transaction.
/// </summary>
internal sealed class VersionSearch(SqliteConnection connection, ChangeLogReader log, HiddenDocuments hidden, DocumentQuery query)
    : IDisposable
{
    private const int EntriesAtOnce = 200;
    private const int LogBytesAtOnce = 256 << 10;

    private static readonly TimeSpan PauseEvery = TimeSpan.FromMilliseconds(1);

    private readonly FilterEvaluator _evaluator = new() { FitsSchema = query.FitsSchema };
    private readonly Deadline _deadline = Deadline.After(query.Limits.Time);
    private readonly List<VersionMatch> _matches = [];
    private readonly List<StoredDocument> _versions = [];
    private Deadline _turn = Deadline.After(PauseEvery);
    private long _bytes;
    private bool _isStopped;

    private bool IsFull => _isStopped || _matches.Count >= query.Limits.Documents || _bytes >= query.Limits.PageBytes;

    /// <summary>Searches the versions after a position. The page always ends at a later position.</summary>
    /// <exception cref="RefusedQueryException">The filters take too much work for one version.</exception>
    public (VersionPage Page, IReadOnlyList<StoredDocument> Versions) Read(VersionPosition after)
    {
        var through = after.Id is null ? SearchLog(after.Index) : SearchRows(after);
        return (new VersionPage(_matches, through), _versions);
    }

    public void Dispose() => _evaluator.Dispose();

    private VersionPosition SearchRows(VersionPosition after)
    {
        using var history = new HistoryReader(connection, query.Collection);
        foreach (var last in history.LastVersionsFrom(after.Id!))
        {
            var id = last.Id;
            if (SearchDocument(id, history.VersionsBefore(last, id == after.Id ? after.Index : long.MaxValue)) is { } end)
            {
                return end;
            }
        }

        return VersionPosition.InLog(0);
    }

    /// <summary>Searches up to the first match. Returns the end of the page; null if the page goes on.</summary>
    private VersionPosition? SearchDocument(string id, IEnumerable<DocumentRow> versions)
    {
        foreach (var row in versions)
        {
            var version = row.ToListed(id);
            if (IsReadable(row, version) && Matches(version))
            {
                Add(row.ToDocument(version), new VersionPosition(id, version.Version.Index));
                return IsFull ? VersionPosition.AfterDocument(id) : null;
            }

            if (IsFull)
            {
                return new VersionPosition(id, version.Version.Index);
            }
        }

        return null;
    }

    /// <summary>False for a damaged former version, which no client can read either.</summary>
    private bool IsReadable(DocumentRow row, in ListedDocument version)
    {
        try
        {
            row.Verify(query.Collection, version);
            return true;
        }
        catch (DamagedVersionException)
        {
            return false;
        }
    }

    private VersionPosition SearchLog(long after)
    {
        do
        {
            var page = log.ReadAfter(after, EntriesAtOnce, LogBytesAtOnce);
            foreach (var entry in page.Changes)
            {
                SearchEntry(entry);
            }

            if (page.Through == page.Applied)
            {
                return VersionPosition.End;
            }

            after = page.Through.Index;
            TakeTurns();
        }
        while (!IsFull);
        return VersionPosition.InLog(after);
    }

    private void SearchEntry(ChangeSet entry)
    {
        foreach (var change in entry.Changes.Where(change => change.Collection == query.Collection && !change.Body.IsEmpty))
        {
            var version = new StoredDocument(change.Id, entry.At, entry.UpdatedAt, change.Body.ToArray()) { UpdatedBy = entry.Author };
            if (Matches(version.ToListed()) && !IsPresent(version))
            {
                Add(version, VersionPosition.InLog(entry.At.Index));
            }
        }
    }

    /// <summary>A present version was found among the rows already.</summary>
    private bool IsPresent(StoredDocument version)
    {
        using var find = connection.Rent("SELECT 1 FROM documents WHERE collection = ?1 AND id = ?2 AND idx = ?3");
        return find.Bind(1, query.Collection).Bind(2, version.Id).Bind(3, version.Version.Index).Step();
    }

    private bool Matches(in ListedDocument version)
    {
        TakeTurns();
        _evaluator.Budget.Refill(query.DocumentWork);
        var matches = _evaluator.MeetsAll(query.Filters, version);
        return _evaluator.Budget.IsSpent ? throw RefusedQueryException.OfFilter(version.Id) : matches;
    }

    private void Add(StoredDocument version, VersionPosition at)
    {
        var isCurrent = at.Id is not null && version.End is null && !hidden.Contains(query.Collection, version.Version, version.ExpiresAt);
        _matches.Add(new VersionMatch(version.Id, at, isCurrent));
        _versions.Add(version);
        _bytes += version.Body.Length;
    }

    private void TakeTurns()
    {
        if (_turn.IsOver && !_isStopped)
        {
            _isStopped = _deadline.IsOver || query.Limits.Pause?.Invoke(_deadline.Remaining) is not null;
            _turn = Deadline.After(PauseEvery);
        }
    }
}
