using RestReplicas.Model.Values;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Indexes;

// Gives an index of an earlier level the keys of the file's collation, in small steps.
internal sealed partial class IndexContents
{
    private void Convert(Content content, Func<bool> isOver)
    {
        List<IndexEntry> entries;
        do
        {
            entries = _entries.ReadAfter(content.Number, content.Converted);
            if (!TryConvert(content, entries, isOver))
            {
                return;
            }
        }
        while (entries.Count == IndexEntryTable.BatchSize && !isOver());

        if (entries.Count == IndexEntryTable.BatchSize)
        {
            return;
        }

        Complete(content);
        Save(content);
        if (_collation >= Collation.Unicode)
        {
            SaveShape(content, IndexShape.Flat);
        }
    }

    /// <summary>Returns false if it has ended before the last entry.</summary>
    private bool TryConvert(Content content, List<IndexEntry> entries, Func<bool> isOver)
    {
        foreach (var entry in entries)
        {
            content.Converted = entry;
            if (!MayBeOutdated(content, entry.Key))
            {
                continue;
            }

            ConvertDocument(content, entry);
            if (content.State != IndexState.Converting || isOver())
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether a key has the text of an instant, or "missing" where the document may have an array on the way.</summary>
    private bool MayBeOutdated(Content content, byte[] key)
    {
        var mayHideArrays = _collation >= Collation.Unicode && content.Shape != IndexShape.Flat;
        foreach (var (part, path) in content.Paths!.Paths.Index())
        {
            var value = content.Paths.ValueIn(key, part);
            var isMissing = value is [(byte)ValueKey.Kind.Missing] or [(byte)ValueKey.Kind.Array, (byte)ValueKey.Kind.Missing];
            if (isMissing ? mayHideArrays && ArrayCrossing.IsPossible(path) : IsTextOfInstant(value))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsTextOfInstant(ReadOnlySpan<byte> key) =>
        InstantKey.MayBeTime(key) && InstantKey.IsInstant(new TimeText(ValueKey.TextOf(key)), _collation);

    private void ConvertDocument(Content content, IndexEntry entry)
    {
        try
        {
            if (_rows.Find(RowAddress.OfPresent(entry.Document)) is not { } row || row.Id != entry.Id)
            {
                Rebuild(content);
                return;
            }

            var document = row.ToListed();
            row.Verify(content.Collection!, document);
            if (!content.Paths!.KeysOf(document, _collation).Contains(entry.Key, ValueKey.Comparer))
            {
                ReplaceKeys(content, OldKeys(document, content), entry.Document, document);
            }
        }
        finally
        {
            _rows.Reset();
        }
    }
}
