using System.Text.Encodings.Web;
using RestReplicas.Documents.Json;

namespace RestReplicas.Api.Indexes;

/// <summary>Reads the body of a request that defines an index.</summary>
internal sealed class IndexRequest
{
    private const string Rule =
        """The body has "path" or "paths", and for a unique index "unique", "ignoreCase", and "filter" or "where"; nothing else: """
        + """{"path": "customer.country"} or {"paths": ["room", "nights[]"], "unique": true}.""";

    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 1024 };

    private readonly Dictionary<string, JsonElement> _members;

    /// <param name="body">A valid JSON object.</param>
    public IndexRequest(byte[] body)
    {
        using var json = JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = 1024 });

        // Generated clients send null for the members that a program has not set.
        var members = json.RootElement.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null);
        _members = members.ToDictionary(member => member.Name, member => member.Value);
        Paths = ReadPaths();
        Unique = ReadUnique();
        if (_members.Count > 0)
        {
            Refuse(Rule, "");
        }
    }

    /// <summary>The first error; null if the body is valid.</summary>
    public ValidationError? Error { get; private set; }

    /// <summary>Null only if there is an error.</summary>
    public IndexPaths? Paths { get; }

    /// <summary>Null for a plain index.</summary>
    public UniqueDefinition? Unique { get; }

    /// <summary>The paths that seem to be in the syntax of another system, each with what to write instead.</summary>
    public Dictionary<FieldPath, string> ForeignPaths { get; } = [];

    private IndexPaths? ReadPaths()
    {
        switch (Take("path"), Take("paths"))
        {
            case ({ ValueKind: JsonValueKind.String } one, null):
                return ReadPath(one, "/path") is { } path ? IndexPaths.Of([path], out _) : null;
            case (null, { ValueKind: JsonValueKind.Array } several):
                var texts = several.EnumerateArray().Take(IndexPaths.MaxPaths + 1);
                var paths = texts.Select((text, i) => ReadPath(text, $"/paths/{i}")).OfType<FieldPath>().ToList();
                return IndexPaths.Of(paths, out var why) ?? Refuse<IndexPaths>(why, "/paths");
            default:
                return Refuse<IndexPaths>(Rule, "");
        }
    }

    private FieldPath? ReadPath(JsonElement value, string pointer)
    {
        if (value.ValueKind != JsonValueKind.String)
        {
            return Refuse<FieldPath>("A path is a string.", pointer);
        }

        var text = value.GetString()!;
        var hint = IndexHints.OfPath(text);
        if (FieldPath.ParseSorted(text, out var why) is not { } path)
        {
            return Refuse<FieldPath>($"{why} {hint}".TrimEnd(), pointer);
        }

        if (hint is not null)
        {
            ForeignPaths[path] = hint;
        }

        // The log has the canonical text, which must fit the limit, too.
        return path.Text.Length <= FieldPath.MaxLength
            ? path
            : Refuse<FieldPath>($"An index's path has at most {FieldPath.MaxLength} characters, of which - and , count as two.", pointer);
    }

    private UniqueDefinition? ReadUnique()
    {
        var isUnique = ReadFlag("unique");
        var ignoresCase = ReadFlag("ignoreCase");
        var where = ReadWhere();
        if (Paths is null || where is null)
        {
            return null;
        }

        if (!isUnique)
        {
            var hasOptions = ignoresCase || where.Text.Length > 0;
            return hasOptions ? Refuse<UniqueDefinition>("""'ignoreCase', 'filter' and 'where' need "unique": true.""", "") : null;
        }

        if (Paths.Paths.Any(path => path.IsFolded))
        {
            return Refuse<UniqueDefinition>("""A unique index takes no [folded]. To ignore case, write "ignoreCase": true.""", "");
        }

        return Paths.Paths.FirstOrDefault(path => path.IsMetadata) is { } other
            ? Refuse<UniqueDefinition>($"A unique index is on fields of the document, and {other} is not one.", "")
            : new UniqueDefinition(Paths, ignoresCase, where);
    }

    private WhereClause? ReadWhere() => (Take("where"), Take("filter")) switch
    {
        (null, null) => WhereClause.Parse("", FilterRules.OfUniqueIndex, out _),
        (null, { } filter) => ReadFilter(filter),
        ({ ValueKind: JsonValueKind.String } text, null) =>
            WhereClause.Parse(text.GetString()!, FilterRules.OfUniqueIndex, out var why) ?? Refuse<WhereClause>(why, "/where"),
        (_, null) => Refuse<WhereClause>(
            """Here, 'where' is a string as in a URL: "status[ne]=cancelled". A filter in JSON is named 'filter'.""", "/where"),
        _ => Refuse<WhereClause>("An index has either 'filter' or 'where'.", "/filter"),
    };

    /// <summary>White space does not count towards the length.</summary>
    private WhereClause? ReadFilter(JsonElement filter) =>
        WhereClause.ParseJson(JsonSerializer.Serialize(filter, Compact), FilterRules.OfUniqueIndex, out var error)
        ?? Refuse<WhereClause>(error!.Detail, $"/filter{error.Place}");

    private bool ReadFlag(string name)
    {
        var kind = Take(name)?.ValueKind;
        if (kind is not (null or JsonValueKind.True or JsonValueKind.False))
        {
            Refuse($"'{name}' is true or false.", $"/{name}");
        }

        return kind == JsonValueKind.True;
    }

    private JsonElement? Take(string name) => _members.Remove(name, out var value) ? value : null;

    private void Refuse(string detail, string pointer) => Error ??= new(detail, 0, pointer);

    private T? Refuse<T>(string detail, string pointer)
        where T : class
    {
        Refuse(detail, pointer);
        return null;
    }
}
