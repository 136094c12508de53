using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.Indexes;

// Builds and clears indexes in small steps.
internal sealed partial class IndexContents
{
    /// <summary>Builds or clears one index until <paramref name="isOver"/> is true. Throws <see cref="DamagedStateException"/>.</summary>
    public void Continue(Func<bool> isOver)
    {
        Load();
        var content = _unfinished[0];
        if (content.State == IndexState.Clearing)
        {
            Clear(content, isOver);
        }
        else if (content.State == IndexState.Moving)
        {
            MoveMoments(content, isOver);
        }
        else
        {
            Build(content, isOver);
        }
    }

    private void MoveMoments(Content content, Func<bool> isOver)
    {
        var entries = new List<(byte[] Key, string Id, long Document)>();
        do
        {
            entries.Clear();
            _entries.Bind(1, content.Number).Bind(2, content.Moved.Key).Bind(3, content.Moved.Id);
            while (content.Path!.Names.Count > 0 && _entries.Step())
            {
                entries.Add((_entries.Blob(0).ToArray(), _entries.Text(1), _entries.Long(2)));
            }

            _entries.Reset();
            foreach (var (key, id, document) in entries)
            {
                if (InstantKey.Of(key) is var moment && moment != key)
                {
                    Remove(content, [key], id);
                    Add(content, [moment], id, document);
                }

                content.Moved = (key, id);
            }
        }
        while (entries.Count == ClearBatch && !isOver());

        if (entries.Count < ClearBatch)
        {
            content.State = IndexState.Complete;
            _unfinished.Remove(content);
            Save(content);
        }
    }

    private void Build(Content content, Func<bool> isOver)
    {
        _rows.Bind(1, content.Collection!).Bind(2, content.Filled);
        try
        {
            var hasRow = _rows.Step();
            while (hasRow)
            {
                var id = _rows.Text(1);
                var body = _rows.Blob(6);
                var version = new Position(new(_rows.Long(2)), _rows.Long(3));
                if (!_rows.HashAndExpiry(5).Fits(content.Collection!, id, version, _rows.Long(4), body))
                {
                    throw DamageEvidence.Document(content.Collection!, id);
                }

                Add(content, new ListedDocument(id, version, _rows.Long(4), body).IndexKeys(content.Path!, _hasInstants), id, _rows.Long(0));
                (content.Filled, content.Documents) = (id, content.Documents + 1);
                if (isOver())
                {
                    break;
                }

                hasRow = _rows.Step();
            }

            if (!hasRow)
            {
                content.State = IndexState.Complete;
                _unfinished.Remove(content);
            }
        }
        finally
        {
            _rows.Reset();
        }

        Save(content);
    }

    private void Clear(Content content, Func<bool> isOver)
    {
        do
        {
            _clear.Bind(1, content.Number).Run();
        }
        while (_clear.Changed == ClearBatch && !isOver());

        if (_clear.Changed == ClearBatch)
        {
            return;
        }

        if (content.Collection is null)
        {
            _drop.Bind(1, content.Number).Run();
            _unfinished.Remove(content);
            return;
        }

        (content.State, content.Filled, content.Documents) = (IndexState.Building, "", 0);
        Save(content);
    }
}
