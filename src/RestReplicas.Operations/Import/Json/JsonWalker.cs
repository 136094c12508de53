using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Import.Json;

/// <summary>A value in a JSON text, with its place.</summary>
/// <param name="Member">The member of the outermost object that contains the value; null in an outermost array.</param>
/// <param name="Name">The value's name in that member, if the member is an object; otherwise null.</param>
/// <param name="Depth">The number of arrays and objects around it.</param>
internal readonly record struct WalkedValue(long Line, string? Member, string? Name, int Depth, ReadOnlyMemory<byte> Bytes)
{
    public bool IsObject => Bytes.Span[0] == '{';

    public bool IsNull => Bytes.Span.SequenceEqual("null"u8);

    /// <summary>
    /// Whether the member is an empty array or object (<see cref="Bytes"/> is empty then), or <c>null</c>, which some programs write
    /// instead.
    /// </summary>
    public bool IsEmpty => Bytes.IsEmpty || (Depth < 2 && IsNull);
}

/// <summary>Reads a JSON text of any size in pieces: the elements of the outermost array, or the members of the outermost object.</summary>
/// <param name="depth">
/// The number of levels of objects and arrays to open: 0 returns outermost objects whole, 2 the content of their members.
/// </param>
/// <param name="outer">The path to the value that counts as the outermost one. All else is skipped.</param>
internal sealed class JsonWalker(Stream text, int depth, params IReadOnlyList<string> outer) : IDisposable
{
    private static readonly JsonReaderOptions Lenient = new()
    {
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        AllowMultipleValues = true,
        MaxDepth = 1024,
    };

    private byte[] _buffer = new byte[256 * 1024];
    private int _start;
    private int _end;
    private bool _isOver;
    private JsonReaderState _state = new(Lenient);
    private readonly string?[] _names = new string?[2];
    private long _line = 1;
    private bool _isEmpty;
    private WalkedValue? _found;

    /// <summary>The number of the outer path's names that lead to the current token.</summary>
    private int _entered;

    /// <summary>The number of JSON texts that have begun, if there is an outer path.</summary>
    public int Texts { get; private set; }

    /// <summary>The number of outermost values that have begun.</summary>
    public int Roots { get; private set; }

    public bool IsArray { get; private set; }

    /// <exception cref="UserErrorException">It is not valid JSON.</exception>
    public IEnumerable<WalkedValue> Walk()
    {
        while (Advance())
        {
            if (_found is { } value)
            {
                yield return value;
            }
        }
    }

    public void Dispose() => text.Dispose();

    /// <summary>Reads the next token, or the next whole value. Returns false at the end.</summary>
    private bool Advance()
    {
        _found = null;
        var reader = new Utf8JsonReader(_buffer.AsSpan(_start, _end - _start), _isOver, _state);
        try
        {
            if (reader.Read() && (SkipOutside(ref reader) || TryTake(ref reader)))
            {
                _line += _buffer.AsSpan(_start, (int)reader.BytesConsumed).Count((byte)'\n');
                _start += (int)reader.BytesConsumed;
                _state = reader.CurrentState;
                return true;
            }
        }
        catch (JsonException error)
        {
            throw new UserErrorException($"it is not valid JSON: line {(error.LineNumber ?? _line - 1) + 1}: {JsonRecord.Reason(error)}.");
        }

        return !_isOver && Fill();
    }

    /// <summary>Follows the outer path. Returns false if the token belongs to the value at its end.</summary>
    private bool SkipOutside(ref Utf8JsonReader reader)
    {
        if (reader.TokenType == JsonTokenType.PropertyName && reader.CurrentDepth <= outer.Count)
        {
            var step = reader.CurrentDepth - 1;
            _entered = _entered >= step && reader.ValueTextEquals(outer[step]) ? step + 1 : Math.Min(_entered, step);
            return true;
        }

        _entered = Math.Min(_entered, reader.CurrentDepth);
        var isOutside = _entered < outer.Count;
        Texts += isOutside && reader.CurrentDepth == 0 && !IsEnd(reader.TokenType) ? 1 : 0;
        return isOutside;
    }

    private static bool IsEnd(JsonTokenType token) => token is JsonTokenType.EndArray or JsonTokenType.EndObject;

    /// <returns>False if the end of the value is not in the buffer yet.</returns>
    private bool TryTake(ref Utf8JsonReader reader)
    {
        var level = reader.CurrentDepth - outer.Count;
        var isRoot = level == 0 && !IsEnd(reader.TokenType);
        switch (reader.TokenType)
        {
            case JsonTokenType.PropertyName:
                var name = reader.GetString();
                _names[1] = null;
                _names[level - 1] = name;
                _isEmpty |= level == 1;
                return true;
            case JsonTokenType.EndArray or JsonTokenType.EndObject:
                _found = _isEmpty && level == 1 ? new(_line, _names[0], null, 1, default) : null;
                return true;
            case JsonTokenType.StartArray when isRoot:
                Roots++;
                IsArray = true;
                return true;
            case JsonTokenType.StartArray or JsonTokenType.StartObject when level < depth && !IsArray:
                Roots += isRoot ? 1 : 0;
                return true;
        }

        var start = (int)reader.TokenStartIndex;
        if (!reader.TrySkip())
        {
            return false;
        }

        Roots += isRoot ? 1 : 0;
        _isEmpty = false;
        var line = _line + _buffer.AsSpan(_start, start).Count((byte)'\n');
        var bytes = _buffer.AsSpan(_start + start, (int)reader.BytesConsumed - start).ToArray();
        _found = new WalkedValue(line, _names[0], _names[1], level, bytes);
        return true;
    }

    private bool Fill()
    {
        if (_start == 0 && _end == _buffer.Length)
        {
            Array.Resize(ref _buffer, _buffer.Length * 2);
        }

        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        var read = text.Read(_buffer, _end, _buffer.Length - _end);
        _end += read;
        _isOver = read == 0;
        return true;
    }
}
