using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Indexes;

// Builds, converts and clears indexes in small steps.
internal sealed partial class IndexContents
{
    /// <summary>Works on one index until <paramref name="isOver"/> is true. Throws <see cref="DamagedStateException"/>.</summary>
    public void Continue(Func<bool> isOver)
    {
        Load();
        var content = _unfinished.FirstOrDefault() ?? _unchecked.FirstOrDefault();
        switch (content?.State)
        {
            case null:
                break;
            case IndexState.Complete:
                FindShape(content, isOver);
                break;
            case IndexState.Clearing:
                Clear(content, isOver);
                break;
            case IndexState.Converting:
                Convert(content, isOver);
                break;
            default:
                Build(content, isOver);
                break;
        }
    }

    /// <summary>Replaces the keys of times by those of their instants.</summary>
    private void Convert(Content content, Func<bool> isOver)
    {
        List<IndexEntry> entries;
        do
        {
            // The server's own members, such as the id, are never compared as instants.
            entries = content.Paths!.Paths is [{ Names.Count: > 0 }] ? _entries.ReadAfter(content.Number, content.Converted) : [];
            foreach (var entry in entries)
            {
                var instant = InstantKey.Of(entry.Key, _instants);
                if (instant != entry.Key)
                {
                    Remove(content, [entry.Key], entry.Id);
                    _entries.Add(content.Number, entry with { Key = instant });
                }

                content.Converted = entry;
            }
        }
        while (entries.Count == IndexEntryTable.BatchSize && !isOver());

        if (entries.Count < IndexEntryTable.BatchSize)
        {
            Complete(content);
            Save(content);
        }
    }

    private void Build(Content content, Func<bool> isOver)
    {
        _documentsAfter.Bind(1, content.Collection!).Bind(2, content.Filled);
        try
        {
            do
            {
                if (!_documentsAfter.Step())
                {
                    Complete(content);
                    break;
                }

                AddRow(content, new DocumentRow(_documentsAfter));
            }
            while (!isOver());
        }
        finally
        {
            _documentsAfter.Reset();
        }

        Save(content);
    }

    private void AddRow(Content content, DocumentRow row)
    {
        var document = row.ToListed();
        row.Verify(content.Collection!, document);
        Add(content, content.Paths!.KeysOf(document, _instants), document.Id, row.Number);
        NoteShape(content, document);
        content.Filled = document.Id;
        content.Documents++;
    }

    private void Complete(Content content)
    {
        content.State = IndexState.Complete;
        _unfinished.Remove(content);
    }

    private void Clear(Content content, Func<bool> isOver)
    {
        while (_entries.RemoveBatch(content.Number) == IndexEntryTable.BatchSize)
        {
            if (isOver())
            {
                return;
            }
        }

        if (content.Collection is null)
        {
            Drop(content);
            return;
        }

        BeginBuilding(content);
    }

    private void Drop(Content content)
    {
        _drop.Bind(1, content.Number).Run();
        _unfinished.Remove(content);
        if (_hasShapes)
        {
            IndexShapeTable.Remove(connection, content.Number);
        }
    }

    private void BeginBuilding(Content content)
    {
        content.State = IndexState.Building;
        content.Filled = "";
        content.Documents = 0;
        Save(content);
        SaveShape(content, IndexShape.Flat);
    }
}
