using System.Buffers.Binary;
using RestReplicas.Model.Json;

namespace RestReplicas.Model.Values;

/// <summary>
/// Encodes values as bytes that sort like the values: missing, null, false, true, numbers, strings, arrays, objects.
/// Numbers compare exactly, whatever their size and notation (1.0 equals 1, -0 equals 0). Strings compare by code points.
/// All arrays are equal, and so are all objects.
/// </summary>
public static class ValueKey
{
    /// <summary>Maximum length of keys in indexes and sorting, in bytes: enough for the first 255 bytes of a string in UTF-8.</summary>
    public const int MaxLength = 256;

    /// <summary>The key that an index stores for a large array, instead of one key for each member.</summary>
    public static readonly byte[] ManyMembers = [(byte)Kind.Array, byte.MaxValue];

    /// <summary>
    /// The key in sorts and indexes of a path that has an array on its way (<see cref="ArrayCrossing"/>). It follows that of a missing
    /// value, so that a look-up reads these documents without all those that lack the field.
    /// </summary>
    public static readonly byte[] InArray = [(byte)Kind.InArray];

    public static readonly EqualityComparer<byte[]> Comparer = EqualityComparer<byte[]>.Create(
        (a, b) => a.AsSpan().SequenceEqual(b),
        key =>
        {
            var hash = default(HashCode);
            hash.AddBytes(key);
            return hash.ToHashCode();
        });

    /// <summary>Larger exponents are treated as this one, so that they fit in 64 bits.</summary>
    private const long MaxExponent = 1_000_000_000_000_000;

    internal static readonly JsonReaderOptions Deep = new() { MaxDepth = 1024 };

    /// <summary>The first byte of a key. Its upper four bits are the type; <c>gt</c> and <c>lt</c> compare only within a type.</summary>
    internal enum Kind : byte
    {
        Missing = 0x00,
        InArray = 0x01,
        Null = 0x10,
        False = 0x20,
        True = 0x21,
        Number = 0x30,
        String = 0x40,
        Array = 0x50,
        Object = 0x60,
    }

    private enum Sign : byte
    {
        Negative = 0,
        Zero = 1,
        Positive = 2,
    }

    /// <param name="body">A JSON document. A malformed value counts as missing.</param>
    public static byte[] Of(ReadOnlySpan<byte> body, FieldPath path)
    {
        try
        {
            if (path.Locate(body) is not { } start)
            {
                return [(byte)Kind.Missing];
            }

            var scanner = new JsonScanner(body, start);
            var text = scanner.Current is (byte)'{' or (byte)'[' ? [] : body[scanner.SkipValue()];
            return OfPlain(text) ?? Parse(body[start..]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return [(byte)Kind.Missing];
        }
    }

    /// <summary>The number at a path, as it was written; empty if there is none.</summary>
    public static ReadOnlySpan<byte> NumberAt(ReadOnlySpan<byte> body, FieldPath path)
    {
        try
        {
            var value = new JsonScanner(body, path.Locate(body) ?? body.Length);
            return value.Current is (byte)'-' or (>= (byte)'0' and <= (byte)'9') ? body[value.SkipValue()] : default;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return default;
        }
    }

    /// <summary>The key of the reader's value. Throws <see cref="InvalidOperationException"/> for an unpaired surrogate.</summary>
    public static byte[] Of(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Null => [(byte)Kind.Null],
        JsonTokenType.False => [(byte)Kind.False],
        JsonTokenType.True => [(byte)Kind.True],
        JsonTokenType.Number => OfNumber(reader.ValueSpan),
        JsonTokenType.String => OfString(ref reader),
        JsonTokenType.StartArray => [(byte)Kind.Array],
        _ => [(byte)Kind.Object],
    };

    public static byte[] OfString(ReadOnlySpan<byte> utf8) => [(byte)Kind.String, .. utf8];

    /// <summary>Versions sort by their log index, which is the order in which they were written.</summary>
    public static byte[] OfVersion(Position version)
    {
        var key = new byte[1 + (2 * sizeof(long))];
        key[0] = (byte)Kind.Number;
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1), version.Index);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1 + sizeof(long)), version.Term.Value);
        return key;
    }

    /// <param name="time">Unix milliseconds.</param>
    public static byte[] OfTime(long time)
    {
        var key = new byte[1 + sizeof(long)];
        key[0] = (byte)Kind.Number;
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(1), time);
        return key;
    }

    /// <summary>Returns the time in a key that <see cref="OfTime"/> created.</summary>
    public static long TimeOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadInt64BigEndian(key[1..]);

    /// <summary>
    /// The keys of an array's members, marked as such. For an empty array or another value, the key of the value itself. If the path goes
    /// on in the members, the key of the value in each, or that of a missing value if there are no members.
    /// </summary>
    /// <param name="most">The maximum number of members to read.</param>
    public static List<byte[]> OfEach(ReadOnlySpan<byte> body, FieldPath path, int most = int.MaxValue)
    {
        if (path.IsEach && !path.EndsWithEach)
        {
            return InEach(body, path, most);
        }

        var reader = new Utf8JsonReader(body, Deep);
        var keys = new List<byte[]>();
        try
        {
            if (!path.Find(ref reader))
            {
                return [[(byte)Kind.Missing]];
            }

            if (reader.TokenType != JsonTokenType.StartArray)
            {
                return [Of(ref reader)];
            }

            while (keys.Count < most && reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            {
                keys.Add(OfMember(Of(ref reader)));
                reader.Skip();
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return [[(byte)Kind.Missing]];
        }

        return keys is [] ? [[(byte)Kind.Array]] : keys;
    }

    /// <summary>The key of a value as a member of an array.</summary>
    public static byte[] OfMember(ReadOnlySpan<byte> key) => [(byte)Kind.Array, .. key];

    /// <summary>
    /// Returns the text that a key contains, if it is the key of a string or of a string in an array; empty for other values.
    /// </summary>
    public static ReadOnlySpan<byte> TextOf(ReadOnlySpan<byte> key)
    {
        var value = key is [(byte)Kind.Array, .. var member] ? member : key;
        return value is [(byte)Kind.String, .. var text] ? text : [];
    }

    /// <summary>Cuts a key to <see cref="MaxLength"/>. This keeps the order of keys, but long strings can become equal.</summary>
    public static byte[] Cut(byte[] key) => key.Length > MaxLength ? key[..MaxLength] : key;

    /// <summary>The smallest key that is greater than this one.</summary>
    public static byte[] Next(ReadOnlySpan<byte> key) => [.. key, 0];

    /// <summary>Returns the key of a plain value without the cost of setting up a reader; null for other values.</summary>
    private static byte[]? OfPlain(ReadOnlySpan<byte> text) => text switch
    {
        [(byte)'"', .. var letters, (byte)'"'] when !letters.Contains((byte)'\\') && Ascii.IsValid(letters) => OfString(letters),
        _ when JsonScanner.IsPlainNumber(text) => OfNumber(text),
        _ => null,
    };

    private static byte[] Parse(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        reader.Read();
        return Of(ref reader);
    }

    private static List<byte[]> InEach(ReadOnlySpan<byte> body, FieldPath path, int most)
    {
        var keys = new List<byte[]>();
        foreach (var element in ArrayElements.Of(body, path.Array, most))
        {
            keys.Add(OfMember(Of(body[element], path.InElement)));
        }

        return keys is [] ? [[(byte)Kind.Missing]] : keys;
    }

    private static byte[] OfString(ref Utf8JsonReader reader)
    {
        var key = new byte[1 + reader.ValueSpan.Length];
        key[0] = (byte)Kind.String;
        var length = 1 + reader.CopyString(key.AsSpan(1));
        return length == key.Length ? key : key[..length];
    }

    /// <summary>
    /// Encodes 0.d₁d₂… × 10^e with d₁ > 0: the sign, e, two digits per byte, and a terminator that is less than any digits.
    /// For negative numbers, all bytes after the sign are inverted.
    /// </summary>
    internal static byte[] OfNumber(ReadOnlySpan<byte> text)
    {
        var isNegative = text[0] == '-';
        var mantissa = isNegative ? text[1..] : text;
        long exponent = 0;
        if (mantissa.IndexOfAny((byte)'e', (byte)'E') is >= 0 and var e)
        {
            exponent = Exponent(mantissa[(e + 1)..]);
            mantissa = mantissa[..e];
        }

        var point = mantissa.IndexOf((byte)'.');
        ReadOnlySpan<byte> digits = point < 0 ? mantissa : [.. mantissa[..point], .. mantissa[(point + 1)..]];
        var zeros = digits.IndexOfAnyExcept((byte)'0');
        if (zeros < 0)
        {
            return [(byte)Kind.Number, (byte)Sign.Zero];
        }

        exponent += (point < 0 ? digits.Length : point) - zeros;
        digits = digits[zeros..].TrimEnd((byte)'0');
        var key = new byte[2 + sizeof(long) + ((digits.Length + 1) / 2) + 1];
        key[0] = (byte)Kind.Number;
        key[1] = (byte)(isNegative ? Sign.Negative : Sign.Positive);
        var size = key.AsSpan(2);
        BinaryPrimitives.WriteInt64BigEndian(size, exponent ^ long.MinValue);
        for (var i = 0; i < digits.Length; i += 2)
        {
            size[sizeof(long) + (i / 2)] = (byte)(1 + ((digits[i] - '0') * 10) + (i + 1 < digits.Length ? digits[i + 1] - '0' : 0));
        }

        if (isNegative)
        {
            foreach (ref var part in size)
            {
                part = (byte)~part;
            }
        }

        return key;
    }

    private static long Exponent(ReadOnlySpan<byte> text)
    {
        var isNegative = text[0] == '-';
        long exponent = 0;
        foreach (var digit in text[0] is (byte)'-' or (byte)'+' ? text[1..] : text)
        {
            exponent = Math.Min((exponent * 10) + (digit - '0'), MaxExponent);
        }

        return isNegative ? -exponent : exponent;
    }
}
