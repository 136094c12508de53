using System.Text.Unicode;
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

    private readonly IReadOnlyList<string>? _idPath = NestedField.Parse(options.Id);

    /// <param name="name">The id of the record, if it is outside the record.</param>
    public InputEntry Read(long line, ReadOnlyMemory<byte> record, string? name = null)
    {
        if (!Utf8.IsValid(record.Span))
        {
            return new InputEntry.Broken(line, "it has bytes that are not UTF-8", record);
        }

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

        var isIdBeside = envelope is not null && (options.Id is null || options.Id == envelope.Id);
        var id = name;
        if (isIdBeside)
        {
            id = TextOf(Member(root, envelope!.Id));
        }
        else if (options.Id is not null)
        {
            id = TextOf(FindId(document, options.Id));
        }

        var body = ReadOnlyMemory<byte>.Empty;
        if (!isDeleted)
        {
            body = envelope is null ? record : JsonMarshal.GetRawUtf8Value(document).ToArray();
        }

        var expires = isExport ? TimeOf(Member(root, "expiresAt")) : null;
        var keepsValid = options.KeepIds || (isIdBeside && isExport);
        return DocumentId.Assign(new(line, collection, id, body, expires), keepsValid, options.Id, record.Span);
    }

    /// <summary>A field that has the whole name wins over a path.</summary>
    private JsonElement FindId(JsonElement document, string name)
    {
        var field = Member(document, name);
        return field.ValueKind == JsonValueKind.Undefined && _idPath is not null ? _idPath.Aggregate(document, Member) : field;
    }

    private static DateTimeOffset? TimeOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.String && value.TryGetDateTimeOffset(out var time) ? time : null;

    private static JsonElement Member(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number => value.GetRawText(),
        _ => null,
    };
}
