using RestReplicas.Model.Json;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Some documents of a collection, which show how members and values are spelt there.</summary>
internal sealed class DocumentSample(IReadOnlyList<StoredDocument> documents)
{
    /// <summary>The usual number of documents. If a query has read more, the sample has as many, up to <see cref="MaxRows"/>.</summary>
    private const int Rows = 100;

    private const int MaxRows = 1000;
    private const long MaxBytes = 256 << 10;
    private const int MaxDepth = 1024;
    private const int MaxLevels = 4;
    private const int MaxPaths = 1000;

    /// <summary>Longer texts are ignored, because they are not names that people misspell.</summary>
    private const int MaxText = 200;

    private static readonly ValueTest IsArray = new ValueTest.InRanges([KeyRange.OfType(ValueKey.Kind.Array)]);

    private readonly Lazy<IReadOnlyCollection<FieldPath>> _paths = new(() => FindPaths(documents));

    public int Count => documents.Count;

    public string FirstId => documents[0].Id;

    /// <summary>The paths of members in objects, and in the objects of one array.</summary>
    public IReadOnlyCollection<FieldPath> Paths => _paths.Value;

    public static DocumentSample Read(DocumentReader reader, string collection) => Read(reader, collection, at: null, Rows);

    /// <param name="cost">What the query has read.</param>
    public static DocumentSample Read(DocumentReader reader, DocumentQuery query, QueryCost cost) =>
        Read(reader, query.Collection, query.At, (int)Math.Clamp(cost.Rows, Rows, MaxRows));

    /// <summary>Whether a document has a value at the path, also inside arrays.</summary>
    public bool Has(FieldPath path) => Matches(new Filter.Field(path.Plain, ValueTest.Exists) { CrossesArrays = true });

    public bool Matches(Filter filter) => Meeting(filter).Any();

    public DocumentSample Matching(Filter filter) => new([.. Meeting(filter)]);

    /// <summary>Whether there is an array at the path.</summary>
    private bool HasArray(FieldPath path) => Matches(new Filter.Field(path, IsArray));

    /// <summary>Returns the path with <c>[]</c> after the first name at which documents have an array; null if there is none.</summary>
    public FieldPath? IntoArray(FieldPath path)
    {
        for (var names = 1; names <= Math.Min(path.Names.Count, MaxLevels); names++)
        {
            var isSelected = names < path.Names.Count && path.PositionAt(names) is not null;
            if (!isSelected && HasArray(FieldPath.Of([.. path.Names.Take(names)])))
            {
                return path.WithArrayAt(names);
            }
        }

        return null;
    }

    /// <summary>The short texts at the path, also in arrays.</summary>
    public IEnumerable<string> Texts(FieldPath path) =>
        KeysAt(path)
            .Select(key => Encoding.UTF8.GetString(ValueKey.TextOf(key)))
            .Where(text => text.Length is > 0 and <= MaxText)
            .Distinct();

    /// <summary>A number, true or false at the path, as JSON; null if there is none.</summary>
    public string? Example(FieldPath path)
    {
        foreach (var document in path.IsMetadata ? [] : documents)
        {
            var first = path.IsEach ? ArrayElements.Of(document.Body, path.Array, most: 1) : [Range.All];
            foreach (var value in first)
            {
                var reader = new Utf8JsonReader(document.Body.AsSpan(value), ValueKey.Deep);
                if ((path.IsEach ? path.InElement : path).Find(ref reader)
                    && reader.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False)
                {
                    return Wording.Shorten(reader.ValueSpan);
                }
            }
        }

        return null;
    }

    private static DocumentSample Read(DocumentReader reader, string collection, PointInTime? at, int rows)
    {
        var all = new DocumentQuery(collection, [], new([]), null)
        {
            At = at,
            AllowsGap = true, // an undo by name needs no whole state
            Limits = new(rows, rows, MaxBytes, MaxBytes),
        };
        return new(reader.List(all, CancellationToken.None).Result is QueryResult.Page found ? found.Items : []);
    }

    private IEnumerable<StoredDocument> Meeting(Filter filter) =>
        documents.Where(document => FilterEvaluator.Holds([filter], document.ToListed()));

    /// <summary>The keys of the values at the path, and of the elements of arrays there.</summary>
    private IEnumerable<byte[]> KeysAt(FieldPath path) => documents.SelectMany(document => KeysOf(document, path));

    private static List<byte[]> KeysOf(StoredDocument document, FieldPath path) =>
        path.IsMetadata ? [document.ToListed().KeyAt(path)] : document.ToListed().KeysAt(path);

    private static HashSet<FieldPath> FindPaths(IReadOnlyList<StoredDocument> documents)
    {
        var paths = new HashSet<FieldPath>();
        foreach (var document in documents)
        {
            using var json = JsonDocument.Parse(document.Body, new JsonDocumentOptions { MaxDepth = MaxDepth });
            Add(json.RootElement, [], arrayAt: null);
        }

        return paths;

        void Add(JsonElement value, string[] above, int? arrayAt)
        {
            if (value.ValueKind == JsonValueKind.Array && arrayAt is null && value.GetArrayLength() > 0)
            {
                Add(value[0], above, arrayAt: above.Length);
            }
            else if (value.ValueKind == JsonValueKind.Object && above.Length < MaxLevels)
            {
                var members = value.EnumerateObject().Where(member => member.Name.Length <= MaxText);
                foreach (var member in members.TakeWhile(_ => paths.Count < MaxPaths))
                {
                    string[] names = [.. above, member.Name];
                    paths.Add(arrayAt is { } at ? FieldPath.Of(names).WithArrayAt(at) : FieldPath.Of(names));
                    Add(member.Value, names, arrayAt);
                }
            }
        }
    }
}
