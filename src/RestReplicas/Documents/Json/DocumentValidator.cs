using System.Text.Unicode;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Json;

/// <summary>
/// Checks that bytes are a document: one JSON object in strict UTF-8, within the depth limit and without duplicate keys.
/// Documents are stored as received, so numbers may have any size and precision that JSON allows.
/// </summary>
/// <remarks>
/// Duplicate keys are refused because parsers disagree about which one counts. Half a surrogate pair (<c>\ud800</c>) is
/// refused because UTF-8 cannot represent it.
/// </remarks>
public ref struct DocumentValidator
{
    /// <summary>Reused, because creating its lists costs as much as checking a small document.</summary>
    [ThreadStatic]
    private static OpenObjects? t_objects;

    private readonly OpenObjects _objects = t_objects ??= new();
    private readonly int _maxDepth;
    private readonly bool _anyRoot;
    private Utf8JsonReader _reader;

    private DocumentValidator(ReadOnlySpan<byte> body, int maxDepth, bool whole, bool anyRoot)
    {
        // One level more than allowed, so that this class reports the error instead of the reader.
        _reader = new(body, whole, new JsonReaderState(new JsonReaderOptions { MaxDepth = maxDepth + 1 }));
        _maxDepth = maxDepth;
        _anyRoot = anyRoot;
    }

    /// <summary>Returns the first error, or null if the body is valid.</summary>
    /// <param name="anyRoot">Whether the root may be any JSON value instead of an object.</param>
    public static ValidationError? FindFault(ReadOnlySpan<byte> body, int maxDepth, bool anyRoot = false)
    {
        if (body.IsEmpty)
        {
            return new(anyRoot ? "The body is empty." : "The body is empty; a document is a JSON object.", 0, "");
        }

        if (body.StartsWith(Encoding.UTF8.Preamble))
        {
            return new("JSON does not begin with a byte order mark (RFC 8259 §8.1).", 0, "");
        }

        // If there is an invalid byte, check the text before it, which may contain an earlier error.
        var valid = Utf8.IsValid(body) ? body.Length : LengthOfValidText(body);
        var error = new DocumentValidator(body[..valid], maxDepth, whole: valid == body.Length, anyRoot).FindFirstError(body);
        if (error is null && valid < body.Length)
        {
            error = new("The body is not valid UTF-8.", valid, JsonPointer.At(body[..valid], valid));
        }

        if (error is not null)
        {
            t_objects = null; // not reused, because objects are still open
        }

        return error;
    }

    private ValidationError? FindFirstError(ReadOnlySpan<byte> body)
    {
        try
        {
            while (_reader.Read())
            {
                if (CheckToken(body) is { } detail)
                {
                    return new(detail, _reader.TokenStartIndex, JsonPointer.At(body, _reader.TokenStartIndex));
                }
            }

            return null;
        }
        catch (JsonException e)
        {
            var offset = OffsetOf(e, body);
            return new($"The body is not valid JSON: {Reason(e)}", offset, JsonPointer.At(body, offset));
        }
    }

    /// <summary>Returns the error in the current token, or null.</summary>
    private string? CheckToken(ReadOnlySpan<byte> body)
    {
        switch (_reader.TokenType)
        {
            case JsonTokenType.PropertyName:
                return CheckKey(body);
            case JsonTokenType.EndObject:
                _objects.Close();
                return null;
            case JsonTokenType.EndArray:
                return null;
            case not JsonTokenType.StartObject when !_anyRoot && _reader.CurrentDepth == 0:
                return "A document is a JSON object, in braces.";
            case JsonTokenType.StartObject or JsonTokenType.StartArray when _reader.CurrentDepth == _maxDepth:
                return DescribeTooDeep();
            case JsonTokenType.StartObject:
                _objects.Open();
                return null;
            case JsonTokenType.String when _reader.ValueIsEscaped && _reader.ValueSpan.IndexOf(@"\u"u8) >= 0 && !TryRead(out _):
                return HalfSurrogatePair;
            default:
                return null;
        }
    }

    private string? CheckKey(ReadOnlySpan<byte> body)
    {
        var start = (int)_reader.TokenStartIndex + 1;
        if (!_reader.ValueIsEscaped && _objects.TryAddByHash(body, start..(start + _reader.ValueSpan.Length)))
        {
            return null;
        }

        if (!TryRead(out var name))
        {
            return HalfSurrogatePair;
        }

        return _objects.Add(body, name) ? null : "The object has this key twice. Send it once: parsers disagree about which value counts.";
    }

    private readonly string DescribeTooDeep() => _anyRoot
        ? $"The body has more than {_maxDepth} levels; Documents:MaxDepth limits the documents in it."
        : $"The document has more than {_maxDepth} levels (Documents:MaxDepth).";

    private const string HalfSurrogatePair = "A \\u escape is half of a surrogate pair: no UTF-8 text can hold it.";

    private bool TryRead(out string text)
    {
        try
        {
            text = _reader.GetString()!;
            return true;
        }
        catch (InvalidOperationException)
        {
            text = "";
            return false;
        }
    }

    private static int LengthOfValidText(ReadOnlySpan<byte> body)
    {
        var valid = 0;
        while (Rune.DecodeFromUtf8(body[valid..], out _, out var length) == OperationStatus.Done)
        {
            valid += length;
        }

        return valid;
    }

    /// <summary>
    /// Converts the exception's line and column to an offset. Strings cannot contain line feeds, so every line feed ends a line.
    /// </summary>
    private static long OffsetOf(JsonException e, ReadOnlySpan<byte> body)
    {
        var start = 0;
        for (var line = e.LineNumber ?? 0; line > 0; line--)
        {
            start += body[start..].IndexOf((byte)'\n') + 1;
        }

        return Math.Min(start + (e.BytePositionInLine ?? 0), body.Length);
    }

    /// <summary>The exception's message without its position, which is reported separately, and without advice for programmers.</summary>
    private static string Reason(JsonException e)
    {
        if (e.Message.StartsWith("Expected depth to be zero", StringComparison.Ordinal))
        {
            return "it ends inside an object or an array.";
        }

        string[] asides =
        [
            " LineNumber:",
            " which is not supported in this mode.",
            " that is not supported in this mode.",
            " Change the reader options.",
        ];
        var end = asides.Select(aside => e.Message.IndexOf(aside, StringComparison.Ordinal))
            .Where(at => at >= 0)
            .DefaultIfEmpty(e.Message.Length)
            .Min();
        return e.Message[..end].TrimEnd('.') + ".";
    }
}

/// <summary>The reason why a body is not valid, and where.</summary>
/// <param name="Offset">The offset in bytes from the start of the body.</param>
/// <param name="Path">
/// JSON Pointer (RFC 6901) to the value that caused the error. If no value begins there, the pointer is to the innermost value that began
/// before. Empty for the whole body.
/// </param>
public sealed record ValidationError(string Detail, long Offset, string Path)
{
    /// <param name="value">The value that caused the error, as a slice of the body.</param>
    public ValidationError(string detail, JsonSlice value, string path)
        : this(detail, MemoryMarshal.TryGetArray(value.Text, out var part) ? part.Offset : 0, path)
    {
    }
}
