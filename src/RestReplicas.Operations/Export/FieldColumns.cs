using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Export;

/// <summary>The names of the documents' top-level fields, in the order in which they first appear.</summary>
internal sealed class FieldColumns
{
    private readonly OrderedDictionary<string, bool> _names = [];

    public int Count => _names.Count;

    public IEnumerable<string> Names => _names.Keys;

    public int IndexOf(string name) => _names.IndexOf(name);

    /// <summary>Adds the new names of a document, without parsing its values.</summary>
    public void AddFieldsOf(ReadOnlySpan<byte> document)
    {
        var reader = new Utf8JsonReader(document, new JsonReaderOptions { MaxDepth = ReadableJson.Document.MaxDepth });
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            _names.TryAdd(reader.GetString()!, true);
            reader.Skip();
        }
    }
}
