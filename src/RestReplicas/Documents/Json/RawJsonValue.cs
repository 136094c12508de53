using System.Collections.Immutable;
using System.Text.Encodings.Web;

namespace RestReplicas.Documents.Json;

/// <summary>
/// A JSON value that keeps its original bytes. Values that a patch does not change are written exactly as they were read;
/// only the objects and arrays around a change lose white space between their members. The text must have passed
/// <see cref="DocumentValidator"/>. Members are parsed on first use. Values are immutable.
/// </summary>
public sealed class RawJsonValue
{
    /// <summary>Deeper than <see cref="DocumentOptions.MaxDepth"/> allows, because the limit is checked elsewhere.</summary>
    private static readonly JsonReaderOptions Deep = new() { MaxDepth = 1024 };

    /// <summary>The size of an edited value's members in bytes, each with a comma after it, without the brackets.</summary>
    private readonly long _content;
    private int? _depth;
    private IReadOnlyList<RawJsonMember>? _members;

    private RawJsonValue(ReadOnlyMemory<byte> text, int depth)
    {
        Text = text;
        Kind = KindOf(text.Span[0]);
        _depth = depth;
    }

    private RawJsonValue(JsonValueKind kind, IReadOnlyList<RawJsonMember> members, long content)
    {
        Kind = kind;
        _members = members;
        _content = content;
    }

    public JsonValueKind Kind { get; }

    /// <summary>The size of the written value in bytes.</summary>
    public long Size => IsEdited ? 1 + Math.Max(1, _content) : Text.Length;

    /// <summary>The number of nested objects and arrays, including this one; 0 for other values.</summary>
    public int Depth => _depth ??= 1 + Members.Select(member => member.Value.Depth).DefaultIfEmpty().Max();

    /// <summary>The original text. Empty for an edited object or array.</summary>
    public ReadOnlyMemory<byte> Text { get; }

    public bool IsEdited => Text.IsEmpty;

    /// <summary>The number of bytes that are parsed when the members are used next.</summary>
    public int UnreadBytes => _members is null ? Text.Length : 0;

    public bool IsContainer => Kind is JsonValueKind.Object or JsonValueKind.Array;

    /// <summary>The members of an object, or the elements of an array, which have no names.</summary>
    public IReadOnlyList<RawJsonMember> Members => _members ??= ReadMembers(int.MaxValue);

    /// <summary>This list shares most memory with its edited copies, so a thousand operations do not copy a long array each time.</summary>
    private ImmutableList<RawJsonMember> EditableMembers => Members as ImmutableList<RawJsonMember> ?? [.. Members];

    private long Content => IsEdited ? _content : Members.Sum(SizeOf);

    public static RawJsonValue Parse(ReadOnlyMemory<byte> text)
    {
        var reader = new Utf8JsonReader(text.Span, Deep);
        reader.Read();
        return Take(ref reader, text);
    }

    /// <summary>
    /// Parses only the first members, because a member can take a hundred times the memory of its text. Returns all
    /// if they are already parsed.
    /// </summary>
    public IReadOnlyList<RawJsonMember> FirstMembers(int most)
    {
        var first = _members ?? ReadMembers(most);
        _members = first.Count < most ? first : _members;
        return first;
    }

    /// <summary>Whether there are more than <paramref name="count"/> members.</summary>
    public bool HasMoreThan(int count) => FirstMembers(count + 1).Count > count;

    /// <summary>Makes an object or an array.</summary>
    public static RawJsonValue Of(JsonValueKind kind, List<RawJsonMember> members) => new(kind, members, members.Sum(SizeOf));

    /// <summary>Returns the index of the member of that name, or a negative number if there is none.</summary>
    public int Find(string name)
    {
        var at = 0;
        foreach (var member in Members)
        {
            if (member.Name == name)
            {
                return at;
            }

            at++;
        }

        return -1;
    }

    /// <summary>Returns the value of the member of that name, or null if there is none.</summary>
    public RawJsonValue? this[string name] => Find(name) is >= 0 and var at ? Members[at].Value : null;

    public RawJsonValue Set(int at, RawJsonValue value) =>
        new(Kind, EditableMembers.SetItem(at, Members[at] with { Value = value }), Content + value.Size - Members[at].Value.Size);

    /// <param name="name">The member's name; null in an array.</param>
    public RawJsonValue Insert(int at, string? name, RawJsonValue value)
    {
        var member = new RawJsonMember(name is null ? default : Quote(name), name, value);
        return new(Kind, EditableMembers.Insert(at, member), Content + SizeOf(member));
    }

    public RawJsonValue RemoveAt(int at) => new(Kind, EditableMembers.RemoveAt(at), Content - SizeOf(Members[at]));

    /// <summary>Returns the value of a string.</summary>
    public string GetString()
    {
        var reader = new Utf8JsonReader(Text.Span);
        reader.Read();
        return reader.GetString()!;
    }

    public byte[] ToBytes()
    {
        var buffer = new ArrayBufferWriter<byte>((int)Size);
        Write(buffer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>The recursion is as deep as the value, whose depth is limited by its creator.</summary>
    private void Write(ArrayBufferWriter<byte> buffer)
    {
        if (!IsEdited)
        {
            buffer.Write(Text.Span);
            return;
        }

        var isObject = Kind == JsonValueKind.Object;
        buffer.Write(isObject ? "{"u8 : "["u8);
        ReadOnlySpan<byte> separator = default;
        foreach (var member in Members)
        {
            buffer.Write(separator);
            separator = ","u8;
            if (isObject)
            {
                buffer.Write(member.Key.Span);
                buffer.Write(":"u8);
            }

            member.Value.Write(buffer);
        }

        buffer.Write(isObject ? "}"u8 : "]"u8);
    }

    private List<RawJsonMember> ReadMembers(int most)
    {
        var members = new List<RawJsonMember>();
        var reader = new Utf8JsonReader(Text.Span, Deep);
        reader.Read();
        while (members.Count < most && reader.Read() && reader.CurrentDepth > 0)
        {
            ReadOnlyMemory<byte> key = default;
            string? name = null;
            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                key = Text.Slice((int)reader.TokenStartIndex, reader.ValueSpan.Length + 2);
                name = reader.GetString();
                reader.Read();
            }

            members.Add(new(key, name, Take(ref reader, Text)));
        }

        return members;
    }

    /// <summary>Reads the value at the reader's current token, and moves the reader to the value's last token.</summary>
    private static RawJsonValue Take(ref Utf8JsonReader reader, ReadOnlyMemory<byte> text)
    {
        var start = (int)reader.TokenStartIndex;
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject or JsonTokenType.StartArray:
                var outside = reader.CurrentDepth;
                var depth = 1;
                while (reader.Read() && reader.CurrentDepth > outside)
                {
                    if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
                    {
                        depth = Math.Max(depth, reader.CurrentDepth - outside + 1);
                    }
                }

                return new(text[start..(int)reader.BytesConsumed], depth);
            case JsonTokenType.String:
                return new(text.Slice(start, reader.ValueSpan.Length + 2), 0);
            default:
                return new(text.Slice(start, reader.ValueSpan.Length), 0);
        }
    }

    private static long SizeOf(RawJsonMember member) =>
        member.Value.Size + 1 + (member.Name is null ? 0 : member.Key.Length + 1);

    private static byte[] Quote(string name) =>
        [(byte)'"', .. JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes, (byte)'"'];

    private static JsonValueKind KindOf(byte first) => first switch
    {
        (byte)'{' => JsonValueKind.Object,
        (byte)'[' => JsonValueKind.Array,
        (byte)'"' => JsonValueKind.String,
        (byte)'t' => JsonValueKind.True,
        (byte)'f' => JsonValueKind.False,
        (byte)'n' => JsonValueKind.Null,
        _ => JsonValueKind.Number,
    };
}

/// <param name="Key">The name as written, in quotes; empty in an array.</param>
/// <param name="Name">The unescaped name; null in an array.</param>
public readonly record struct RawJsonMember(ReadOnlyMemory<byte> Key, string? Name, RawJsonValue Value);
