using RestReplicas.Common;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// The memory of an index that is being built. Its documents are read in the order of their ids. Their entries are then stored in the order
/// of the keys, so that each page is written about once. A write to a document that was read changes the index itself, and makes the
/// document's sorted entries void. Nothing of this is stored, so a build begins again after a restart or a rollback.
/// </summary>
internal sealed class IndexBuild(string scratchFile) : IDisposable
{
    private readonly EntrySorter _sorter = new(scratchFile);

    /// <summary>The rows whose entries do not come from the sorter. A new document may get the row of a deleted one.</summary>
    private readonly NumberSet _changedRows = new();
    private long _documents;
    private long _takenEntries;

    /// <summary>The id of the last document that was read.</summary>
    public string LastId { get; private set; } = "";

    public bool HasReadAll { get; set; }

    /// <summary>The progress as a number of documents. Reading them and storing their entries count half each.</summary>
    public long Progress => (long)(_documents * (1 + ((double)_takenEntries / Math.Max(1, _sorter.Count))) / 2);

    public bool HasRead(string id) => HasReadAll || string.CompareOrdinal(id, LastId) <= 0;

    /// <summary>Records the next document. Returns false if the caller must store its entries itself.</summary>
    public bool TryAdd(string id, long row, IReadOnlyList<byte[]> keys)
    {
        LastId = id;
        _documents++;
        if (_changedRows.Contains(row))
        {
            return false;
        }

        foreach (var key in keys)
        {
            _sorter.Add(new IndexEntry(key, id, row));
        }

        return true;
    }

    public void RecordChange(long row) => _changedRows.Add(row);

    /// <summary>Returns false after the last entry.</summary>
    /// <param name="entry">Null if it is void.</param>
    public bool TryTake(out IndexEntry? entry)
    {
        var next = _sorter.TakeNext();
        _takenEntries += next is null ? 0 : 1;
        entry = next is { } taken && !_changedRows.Contains(taken.Document) ? taken : null;
        return next is not null;
    }

    public void Dispose() => _sorter.Dispose();
}
