using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Json;

/// <summary>Reads one JSON object: a document, or one in its envelope.</summary>
internal sealed class JsonRecord(InputOptions options, Envelope? envelope)
{
    public static readonly JsonDocumentOptions Lenient = new()
    {
        MaxDepth = 1024,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    /// <summary>The field in which MongoDB and CouchDB keep a document's id.</summary>
    private const string OwnId = "_id";

    private readonly IReadOnlyList<string>? _idPath = NestedField.Parse(options.Id);

    private bool IsIdBeside => envelope is not null && (options.Id is null || options.Id == envelope.Id);

    /// <param name="name">The id of the record, if it is outside the record.</param>
    public InputEntry Read(long line, ReadOnlyMemory<byte> record, string? name = null)
    {
        try
        {
            try
            {
                return Parse(line, record.Span.ContainsAny((byte)'\n', (byte)'\r') ? ReadableJson.Compact(record.Span) : record, name);
            }
            catch (JsonException)
            {
                // Parse it again, and remove comments and trailing commas.
                using var json = JsonDocument.Parse(record, Lenient);
                return Parse(line, JsonSerializer.SerializeToUtf8Bytes(json.RootElement, ReadableJson.Serializer), name);
            }
        }
        catch (JsonException error)
        {
            return new InputEntry.Broken(line, $"it is not valid JSON: {Reason(error)}", record);
        }
    }

    /// <inheritdoc cref="IRecordSource.MayHaveHadOtherId"/>
    /// <param name="isNamed">Whether the ids are outside the records.</param>
    public bool MayHaveHadOtherId(InputEntry.Document document, bool isNamed = false)
    {
        if (document.GivenId is not { } id)
        {
            return ChangedIds.HasInvalidExtendedJson(document.Body.Span);
        }

        var hasOwnId = !isNamed && envelope is null && options.Id is null;
        return hasOwnId || (ChangedIds.WasEscaped(id) && !(envelope == Envelope.Export && IsIdBeside));
    }

    public static string Reason(JsonException error) => error.Message switch
    {
        ['\'', 'N' or 'I', '\'', ..] => "NaN, Infinity and the like are not JSON values; write null, or text in quotes",
        var message when message.Contains("any JSON tokens", StringComparison.Ordinal) => "there is a comment and no value",
        var message => message.Split(" LineNumber:")[0].TrimEnd('.'),
    };

    private InputEntry Parse(long line, ReadOnlyMemory<byte> record, string? name)
    {
        var isExport = envelope == Envelope.Export;
        record = isExport ? record : ExtendedJson.Simplify(record);
        using var json = JsonDocument.Parse(record, ReadableJson.Document);
        var root = json.RootElement;
        var document = envelope is null ? root : Member(root, envelope.Document);
        var collection = isExport ? TextOf(Member(root, "collection")) : null;
        if (isExport && document.ValueKind != JsonValueKind.Object && Member(root, "index") is { ValueKind: JsonValueKind.Object } index)
        {
            return InputEntry.OfDefinition(line, collection, index, record.Span);
        }

        var isDeleted = isExport && Member(root, "deleted").ValueKind == JsonValueKind.True;
        if (document.ValueKind != JsonValueKind.Object && !isDeleted)
        {
            return new InputEntry.Broken(line, envelope is null ? "it is not a JSON object" : $"it has no {envelope.Document}", record);
        }

        var id = IsIdBeside ? TextOf(Member(root, envelope!.Id)) : name ?? TextOf(FindId(document, options.Id ?? OwnId));
        var body = ReadOnlyMemory<byte>.Empty;
        if (!isDeleted)
        {
            body = envelope is null ? record : JsonMarshal.GetRawUtf8Value(document).ToArray();
        }

        var expiry = isExport ? Member(root, "expiresAt") : default;
        var stated = expiry.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null ? null : expiry.ToString();
        if (!Expiry.TryRead(stated, out var expires))
        {
            return new InputEntry.Broken(line, Expiry.Explain("expiresAt", stated!), record);
        }

        return DocumentId.Assign(new(line, collection, id, body, expires) { StatesExpiry = isExport }, options.Id, record.Span);
    }

    /// <summary>A field that has the whole name wins over a path.</summary>
    private JsonElement FindId(JsonElement document, string name)
    {
        var field = Member(document, name);
        return field.ValueKind == JsonValueKind.Undefined && _idPath is not null ? _idPath.Aggregate(document, Member) : field;
    }

    private static JsonElement Member(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number => value.GetRawText(),
        _ => null,
    };
}
