using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace RestReplicas.Model.Json;

/// <summary>
/// Steps through the members of a stored object, or the elements of an array, and skips their values with vector instructions. It does
/// not validate. In damaged JSON it finds wrong values or none, but it ends, and stays inside the text.
/// </summary>
internal ref struct JsonScanner
{
    private const int Block = 16;

    /// <summary>Square brackets differ from curly ones only in this bit.</summary>
    private const byte CurlyBit = 0x20;

    private static readonly SearchValues<byte> DigitsAndPoint = SearchValues.Create("0123456789."u8);

    private readonly ReadOnlySpan<byte> _json;

    /// <param name="position">The place of the opening bracket, or the <see cref="Position"/> of an earlier scanner.</param>
    public JsonScanner(ReadOnlySpan<byte> json, int position = 0)
    {
        _json = json;
        Position = position;
        SkipWhiteSpace();
    }

    public int Position { get; private set; }

    /// <summary>The byte at the position; 0 at the end.</summary>
    public readonly byte Current => (uint)Position < (uint)_json.Length ? _json[Position] : (byte)0;

    /// <summary>Whether a value is a number without a sign or an exponent, which needs no reader.</summary>
    public static bool IsPlainNumber(ReadOnlySpan<byte> text) => text is [not (byte)'.', ..] && !text.ContainsAnyExcept(DigitsAndPoint);

    /// <summary>Moves from the opening bracket, or from the end of a value, to the next element. False if there is none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveToElement()
    {
        SkipWhiteSpace();
        if (Current is not ((byte)',' or (byte)'[' or (byte)'{'))
        {
            return false;
        }

        Position++;
        SkipWhiteSpace();
        return Current is not ((byte)']' or (byte)'}' or 0);
    }

    /// <summary>Like <see cref="MoveToElement"/>, to the value of the next member.</summary>
    /// <param name="name">The name as it is written, without its quotes.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveToMember(out Range name, out bool isEscaped)
    {
        name = default;
        isEscaped = false;
        if (!MoveToElement())
        {
            return false;
        }

        var start = Position + 1;
        Position = EndOfString(_json, start, ref isEscaped);
        name = start..(Position - 1);
        SkipWhiteSpace();
        if (Current != ':')
        {
            return false;
        }

        Position++;
        SkipWhiteSpace();
        return true;
    }

    /// <summary>Moves past the closing bracket, at which the last move has failed.</summary>
    public void LeaveContainer() => Position++;

    /// <summary>Moves to the end of the value that begins at the position, and returns its text.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Range SkipValue() => SkipValue(out _);

    /// <inheritdoc cref="SkipValue()"/>
    /// <param name="depth">The value's <see cref="JsonSlice.Depth"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Range SkipValue(out int depth)
    {
        var start = Position;
        var isEscaped = false;
        depth = 0;
        Position = Current switch
        {
            (byte)'"' => EndOfString(_json, start + 1, ref isEscaped),
            (byte)'{' or (byte)'[' => EndOfContainer(_json, start, out depth),
            _ => EndOfLiteral(_json, start),
        };
        return start..Position;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int EndOfString(ReadOnlySpan<byte> json, int at, ref bool isEscaped)
    {
        while (at < json.Length)
        {
            var block = Load(json, at);
            var marks = Find(block, '"') | Find(block, '\\');
            if (marks == 0)
            {
                at += Block;
                continue;
            }

            at += BitOperations.TrailingZeroCount(marks);
            if (json[at] == '"')
            {
                return at + 1;
            }

            isEscaped = true;
            at += 2;
        }

        return json.Length;
    }

    /// <summary>A bracket counts if an even number of unescaped quotes precede it.</summary>
    private static int EndOfContainer(ReadOnlySpan<byte> json, int at, out int deepest)
    {
        deepest = 0;
        var depth = 0;
        var quotesBefore = 0;
        while (at < json.Length)
        {
            var block = Load(json, at);

            // A block ends at its first backslash, and the next one begins after the escaped character.
            var length = BitOperations.TrailingZeroCount(Find(block, '\\') | (1u << Block));
            var quotes = Find(block, '"') & BitsBelow(length);
            var curly = block | Vector128.Create(CurlyBit);
            for (var brackets = (Find(curly, '{') | Find(curly, '}')) & BitsBelow(length); brackets != 0; brackets &= brackets - 1)
            {
                var offset = BitOperations.TrailingZeroCount(brackets);
                if (int.IsOddInteger(quotesBefore + BitOperations.PopCount(quotes & BitsBelow(offset))))
                {
                    continue;
                }

                depth += (json[at + offset] | CurlyBit) == '{' ? 1 : -1;
                deepest = Math.Max(deepest, depth);
                if (depth == 0)
                {
                    return at + offset + 1;
                }
            }

            quotesBefore += BitOperations.PopCount(quotes);
            at += length == Block ? Block : length + 2;
        }

        return json.Length;
    }

    private static int EndOfLiteral(ReadOnlySpan<byte> json, int at)
    {
        while (at < json.Length && json[at] is not ((byte)',' or (byte)'}' or (byte)']' or <= (byte)' '))
        {
            at++;
        }

        return at;
    }

    /// <summary>Returns the block at a place. Zeros follow the end of the text.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> Load(ReadOnlySpan<byte> json, int at) =>
        json.Length - at >= Block ? Vector128.Create(json.Slice(at, Block)) : LoadEnd(json[at..]);

    private static Vector128<byte> LoadEnd(ReadOnlySpan<byte> end)
    {
        var block = Vector128<byte>.Zero;
        end.CopyTo(MemoryMarshal.AsBytes(new Span<Vector128<byte>>(ref block)));
        return block;
    }

    /// <summary>Returns a bit for each byte of the block that is the character.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint Find(Vector128<byte> block, char character) =>
        Vector128.Equals(block, Vector128.Create((byte)character)).ExtractMostSignificantBits();

    private static uint BitsBelow(int bit) => (1u << bit) - 1;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void SkipWhiteSpace()
    {
        while (Current is > 0 and <= (byte)' ')
        {
            Position++;
        }
    }
}
