using RestReplicas.Common;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// The memory of an index that is being built. Its documents are read in the order of their ids. Their entries are then stored in the order
/// of the keys, so that each page is written about once. A write to a document that was read changes the index itself, and makes the
/// document's sorted entries void. Nothing of this is stored, so a build begins again after a restart or a rollback.
/// </summary>
/// <param name="room">
/// Returns the bytes that the disk can spare. When the runs and their entries in the index would not both fit, the entries are stored
/// early.
/// </param>
internal sealed class IndexBuild(string scratchFile, int runBytes, Func<long> room) : IDisposable
{
    /// <summary>The rows whose entries do not come from the sorter. A new document may get the row of a deleted one.</summary>
    private readonly NumberSet _changedRows = new();
    private EntrySorter _sorter = new(scratchFile, runBytes);
    private long _documents;
    private long _addedEntries;
    private long _takenEntries;

    /// <summary>The id of the last document that was read.</summary>
    public string LastId { get; private set; } = "";

    public bool HasReadAll { get; private set; }

    /// <summary>Whether the sorted entries must be taken before more documents are read.</summary>
    public bool IsMerging { get; private set; }

    /// <summary>The progress as a number of documents. Reading them and storing their entries count half each.</summary>
    public long Progress => (long)(_documents * (1 + ((double)_takenEntries / Math.Max(1, _addedEntries))) / 2);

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

        _addedEntries += keys.Count;
        if (_sorter.IsRunFull)
        {
            EndRun();
        }

        return true;
    }

    public void EndReading()
    {
        HasReadAll = true;
        IsMerging = true;
    }

    public void RecordChange(long row) => _changedRows.Add(row);

    /// <summary>Takes the next sorted entries, without those that writes have made obsolete. The last one ends the merge.</summary>
    public IEnumerable<IndexEntry> TakeSorted(Func<bool> isOver)
    {
        while (_sorter.TakeNext() is { } entry)
        {
            _takenEntries++;
            if (!_changedRows.Contains(entry.Document))
            {
                yield return entry;
            }

            if (isOver())
            {
                yield break;
            }
        }

        _sorter.Dispose();
        _sorter = new(scratchFile, runBytes);
        IsMerging = false;
    }

    public void Dispose() => _sorter.Dispose();

    /// <summary>
    /// Stores the run, or starts merging if disk space is short. The entries need their size again in both the index and the WAL.
    /// </summary>
    private void EndRun()
    {
        IsMerging = room() < 2 * (_sorter.Bytes + runBytes); // the run before may not be on the disk yet
        if (!IsMerging)
        {
            _sorter.StoreRun();
        }
    }
}
