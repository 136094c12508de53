namespace RestReplicas.Operations.Import.Json;

/// <summary>The format in which a program exports documents: each one in an object, with its id beside it.</summary>
/// <param name="Others">Other members that the object may have. They are not part of the document.</param>
internal sealed record Envelope(string Id, string Document, params string[] Others)
{
    /// <summary>The form that <c>export</c> writes.</summary>
    public static readonly Envelope Export = new("id", "document", "collection", "index", "expiresAt", "deleted");

    private static readonly Envelope[] Known =
    [
        Export,
        new("id", "doc", "key", "value"), // CouchDB, _all_docs?include_docs=true
        new("_id", "_source", "_index", "_type", "_score", "_routing", "sort"), // Elasticsearch
    ];

    /// <returns>Null if the record is a document itself.</returns>
    public static Envelope? Recognise(ReadOnlyMemory<byte> record) => Array.Find(Known, e => e.Fits(record, out var isWhole) && isWhole);

    /// <summary>
    /// Whether the record has only the members of this format, so that the import loses none. Also true for invalid JSON.
    /// </summary>
    public bool Fits(ReadOnlyMemory<byte> record) => Fits(record, out _);

    private bool Fits(ReadOnlyMemory<byte> record, out bool isWhole)
    {
        isWhole = false;
        try
        {
            using var json = JsonDocument.Parse(record, JsonRecord.Lenient);
            var root = json.RootElement;
            var members = root.ValueKind == JsonValueKind.Object
                ? root.EnumerateObject().Select(m => (m.Name, m.Value.ValueKind)).ToList()
                : [];
            var isIndex = members.Contains(("index", JsonValueKind.Object));
            var isDeletion = members.Contains(("deleted", JsonValueKind.True)) && members.Contains((Document, JsonValueKind.Null));
            var isDocument = members.Contains((Id, JsonValueKind.String)) && members.Contains((Document, JsonValueKind.Object));
            isWhole = isIndex || isDeletion || isDocument;
            return members.TrueForAll(m => m.Name == Id || m.Name == Document || Others.Contains(m.Name));
        }
        catch (JsonException)
        {
            return true;
        }
    }
}
