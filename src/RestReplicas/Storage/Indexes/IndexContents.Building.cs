using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Indexes;

// Builds and clears indexes in small steps.
internal sealed partial class IndexContents
{
    /// <summary>The size of a sorted run. Sorting the default takes about 10 ms.</summary>
    public int RunBytes { get; set; } = 2 << 20;

    /// <summary>Returns the bytes that the disk can spare for sorted runs.</summary>
    public Func<long> RoomForRuns { get; set; } = () => long.MaxValue;

    /// <summary>Works on one index until <paramref name="isOver"/> is true. Throws <see cref="DamagedStateException"/>.</summary>
    public void Continue(Func<bool> isOver)
    {
        Load();
        var content = _unfinished.Min ?? _unchecked.Min;
        switch (content?.State)
        {
            case null:
                break;
            case IndexState.Complete:
                FindShape(content, isOver);
                break;
            case IndexState.Converting:
                Convert(content, isOver);
                break;
            case IndexState.Clearing when content.Build is { } build:
                Build(content, build, isOver);
                break;
            default:
                Clear(content, isOver);
                break;
        }
    }

    private void Build(Content content, IndexBuild build, Func<bool> isOver)
    {
        if (!build.IsMerging)
        {
            ReadDocuments(content, build, isOver);
        }

        if (build.IsMerging)
        {
            _entries.AddSorted(content.Number, build.TakeSorted(isOver));
        }

        if (build is { HasReadAll: true, IsMerging: false })
        {
            EndBuild(content);
            Complete(content);
        }

        content.Documents = build.Progress;
        Save(content);
    }

    private void ReadDocuments(Content content, IndexBuild build, Func<bool> isOver)
    {
        _documentsAfter.Bind(1, content.Collection!).Bind(2, build.LastId);
        try
        {
            while (_documentsAfter.Step())
            {
                AddRow(content, build, new DocumentRow(_documentsAfter));
                if (build.IsMerging || isOver())
                {
                    return;
                }
            }

            build.EndReading();
        }
        finally
        {
            _documentsAfter.Reset();
        }
    }

    private void AddRow(Content content, IndexBuild build, DocumentRow row)
    {
        var document = row.ToListed();
        row.Verify(content.Collection!, document);
        var keys = content.Paths!.KeysOf(document, _collation);
        if (!build.TryAdd(document.Id, row.Number, keys))
        {
            Add(content, keys, document.Id, row.Number);
        }

        NoteShape(content, document);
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

        Build(content, BeginBuild(content), isOver);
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

    private IndexBuild BeginBuild(Content content)
    {
        var scratchFile = string.Create(CultureInfo.InvariantCulture, $"{connection.DataSource}-index{content.Number}");
        content.Build = new IndexBuild(scratchFile, RunBytes, RoomForRuns);
        SaveShape(content, IndexShape.Flat);
        return content.Build;
    }

    private static void EndBuild(Content content)
    {
        content.Build?.Dispose();
        content.Build = null;
    }
}
