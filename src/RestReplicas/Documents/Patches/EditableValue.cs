using System.Collections.Immutable;
using System.Text.Encodings.Web;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>
/// A slice of a document or a patch, or an object or array that a patch has put together from such slices. Values that a patch does not
/// change are written exactly as they were read; only the objects and arrays around a change lose white space between their members.
/// A slice is split into its members on first use. Values are immutable.
/// </summary>
public sealed class EditableValue
{
    /// <summary>Objects with more fields are searched through <see cref="FieldPositions"/>.</summary>
    private const int FewFields = 16;

    private const long Unknown = -1;

    private long _content = Unknown;
    private int? _depth;
    private IReadOnlyList<EditableMember>? _members;
    private FieldPositions? _positions;

    private EditableValue(ReadOnlyMemory<byte> text, int? depth)
    {
        Text = text;
        Kind = JsonSlice.KindOf(text.Span);
        _depth = depth;
    }

    private EditableValue(JsonValueKind kind, IReadOnlyList<EditableMember> members, long content, FieldPositions? positions = null)
    {
        Kind = kind;
        _members = members;
        _content = content;
        _positions = positions;
    }

    public JsonValueKind Kind { get; }

    /// <summary>The size of the written value in bytes.</summary>
    public long Size => IsEdited ? 1 + Math.Max(1, _content) : Text.Length;

    /// <summary>The number of nested objects and arrays, including this one; 0 for other values.</summary>
    public int Depth => _depth ??= IsEdited ? 1 + Members.Select(member => member.Value.Depth).DefaultIfEmpty().Max() : ReadDepth();

    /// <summary>The original text. Empty for an edited object or array.</summary>
    public ReadOnlyMemory<byte> Text { get; }

    public bool IsEdited => Text.IsEmpty;

    /// <summary>The number of bytes that are parsed when the members are used next.</summary>
    public int UnreadBytes => _members is null ? Text.Length : 0;

    public bool IsContainer => Kind is JsonValueKind.Object or JsonValueKind.Array;

    /// <summary>The members of an object, or the elements of an array, which have no names.</summary>
    public IReadOnlyList<EditableMember> Members => _members ??= ReadMembers();

    /// <summary>This list shares most memory with its edited copies, so a thousand operations do not copy a long array each time.</summary>
    private ImmutableList<EditableMember> SharedMembers
    {
        get
        {
            var shared = Members as ImmutableList<EditableMember> ?? [.. Members];
            _members = shared;
            return shared;
        }
    }

    /// <summary>The size of the members in bytes, each with a comma after it, without the brackets.</summary>
    private long Content => _content == Unknown ? _content = Members.Sum(SizeOf) : _content;

    /// <param name="json">A text that has passed <see cref="Json.DocumentValidator"/>.</param>
    public static EditableValue Of(ReadOnlyMemory<byte> json) => new(json.Trim(JsonSlice.WhiteSpace), depth: null);

    public static EditableValue Of(JsonSlice slice) => new(slice.Text, slice.Depth);

    /// <summary>Makes an object or an array.</summary>
    public static EditableValue Of(JsonValueKind kind, List<EditableMember> members) => new(kind, members, members.Sum(SizeOf));

    /// <summary>Returns the index of the member of that name, or a negative number if there is none.</summary>
    public int Find(string name)
    {
        if (Kind == JsonValueKind.Object && Members.Count > FewFields)
        {
            _positions ??= new FieldPositions(Members);
            return _positions.Find(name);
        }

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
    public EditableValue? this[string name] => Find(name) is >= 0 and var at ? Members[at].Value : null;

    public EditableValue Set(int at, EditableValue value)
    {
        var old = Members[at];
        return new(Kind, SharedMembers.SetItem(at, old with { Value = value }), Content + value.Size - old.Value.Size, _positions);
    }

    /// <param name="at">In an object, the position after the last field.</param>
    /// <param name="name">The member's name; null in an array.</param>
    public EditableValue Insert(int at, string? name, EditableValue value)
    {
        var member = new EditableMember(name is null ? default : Quote(name), name, value);
        return new(Kind, SharedMembers.Insert(at, member), Content + SizeOf(member), _positions?.Append(name!));
    }

    public EditableValue RemoveAt(int at)
    {
        var removed = Members[at];
        return new(Kind, SharedMembers.RemoveAt(at), Content - SizeOf(removed), _positions?.Remove(removed.Name!));
    }

    public byte[] ToBytes()
    {
        var bytes = GC.AllocateUninitializedArray<byte>((int)Size);
        var rest = bytes.AsSpan();
        Write(ref rest);
        Ensure.That(rest.IsEmpty, "a value knows its size");
        return bytes;
    }

    private static void Append(ref Span<byte> rest, ReadOnlySpan<byte> text)
    {
        text.CopyTo(rest);
        rest = rest[text.Length..];
    }

    /// <summary>The recursion is as deep as the value, whose depth is limited by its creator.</summary>
    private void Write(ref Span<byte> rest)
    {
        if (!IsEdited)
        {
            Append(ref rest, Text.Span);
            return;
        }

        var isObject = Kind == JsonValueKind.Object;
        Append(ref rest, isObject ? "{"u8 : "["u8);
        ReadOnlySpan<byte> separator = default;
        foreach (var member in Members)
        {
            Append(ref rest, separator);
            separator = ","u8;
            if (isObject)
            {
                Append(ref rest, member.Key.Span);
                Append(ref rest, ":"u8);
            }

            member.Value.Write(ref rest);
        }

        Append(ref rest, isObject ? "}"u8 : "]"u8);
    }

    private List<EditableMember> ReadMembers()
    {
        using var tree = JsonTree.ParseTop(Text);
        _depth = tree.SliceOf(JsonTree.Root).Depth;
        var members = new List<EditableMember>(tree.CountOf(JsonTree.Root));
        foreach (var child in tree.ChildrenOf(JsonTree.Root))
        {
            members.Add(Kind == JsonValueKind.Object
                ? new(tree.SliceOf(child).Text, tree.StringOf(child), Of(tree.SliceOf(child + 1)))
                : new(Key: default, Name: null, Of(tree.SliceOf(child))));
        }

        return members;
    }

    private int ReadDepth()
    {
        using var tree = JsonTree.ParseTop(Text);
        return tree.SliceOf(JsonTree.Root).Depth;
    }

    private static long SizeOf(EditableMember member) =>
        member.Value.Size + 1 + (member.Name is null ? 0 : member.Key.Length + 1);

    internal static byte[] Quote(string name) =>
        [(byte)'"', .. JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes, (byte)'"'];
}

/// <param name="Key">The name as written, in quotes; empty in an array.</param>
/// <param name="Name">The unescaped name; null in an array.</param>
public readonly record struct EditableMember(ReadOnlyMemory<byte> Key, string? Name, EditableValue Value);
