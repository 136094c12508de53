using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Indexes;

// Records which indexes are flat. An empty index is. Below Collation.Unicode, a document with an array on the way of a path ends that.
internal sealed partial class IndexContents
{
    /// <summary>The indexes of unknown shape. It is empty while the file cannot record shapes.</summary>
    private readonly SortedSet<Content> _unchecked = new(OldestFirst);
    private bool _hasShapes;

    private void LoadShapes()
    {
        _unchecked.Clear();
        _hasShapes = IndexShapeTable.Exists(connection);
        if (!_hasShapes)
        {
            return;
        }

        foreach (var content in _contents.Values.SelectMany(contents => contents))
        {
            content.Shape = IndexShapeTable.Read(connection, content.Number);
            if (content.Shape == IndexShape.Unknown)
            {
                _unchecked.Add(content);
            }
        }
    }

    /// <summary>Called for each version of a document that enters the index, also if its keys stay the same.</summary>
    private void NoteShape(Content content, in ListedDocument document)
    {
        var hidesArrays = _hasShapes && _collation < Collation.Unicode;
        if (hidesArrays && content.Shape != IndexShape.CrossesArrays && content.Paths!.CrossArrayIn(document.Body))
        {
            SaveShape(content, IndexShape.CrossesArrays);
        }
    }

    /// <summary>Reads the documents of an index that is older than the table of shapes. Writes meanwhile note their own arrays.</summary>
    private void FindShape(Content content, Func<bool> isOver)
    {
        var needsDocuments = content.Paths!.IsNested;
        _documentsAfter.Bind(1, content.Collection!).Bind(2, content.Checked);
        try
        {
            do
            {
                if (!needsDocuments || !_documentsAfter.Step())
                {
                    SaveShape(content, IndexShape.Flat);
                    break;
                }

                var row = new DocumentRow(_documentsAfter);
                var document = row.ToListed();
                row.Verify(content.Collection!, document);
                NoteShape(content, document);
                content.Checked = document.Id;
            }
            while (content.Shape == IndexShape.Unknown && !isOver());
        }
        finally
        {
            _documentsAfter.Reset();
        }
    }

    private void SaveShape(Content content, IndexShape shape)
    {
        if (IndexShapeTable.Exists(connection))
        {
            IndexShapeTable.Write(connection, content.Number, shape);
            content.Shape = shape;
            _unchecked.Remove(content);
        }
    }
}
