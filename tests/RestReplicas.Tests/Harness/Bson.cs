namespace RestReplicas.Tests.Harness;

/// <summary>Converts between JSON and MongoDB's format, on a little-endian machine.</summary>
internal static class Bson
{
    private const byte DoubleType = 1;
    private const byte StringType = 2;
    private const byte ObjectType = 3;
    private const byte ArrayType = 4;
    private const byte ObjectIdType = 7;
    private const byte BoolType = 8;
    private const byte NullType = 10;
    private const byte Int32Type = 16;
    private const byte Int64Type = 18;

    /// <summary>Sorts the fields of all inner objects by name, because their order matters only to MongoDB.</summary>
    public static byte[] Encode(JsonElement command) => Encode(command.EnumerateObject().Select(field => (field.Name, field.Value)));

    public static JsonObject Decode(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        return ReadObject(reader);
    }

    private static byte[] Encode(IEnumerable<(string Name, JsonElement Value)> fields)
    {
        var content = new List<byte>();
        foreach (var (name, value) in fields)
        {
            var (type, bytes) = EncodeValue(value);
            content.AddRange([type, .. Encoding.UTF8.GetBytes(name), 0, .. bytes]);
        }

        return [.. BitConverter.GetBytes(sizeof(int) + content.Count + 1), .. content, 0];
    }

    private static (byte Type, byte[] Bytes) EncodeValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => (ObjectType, Encode(SortedFields(value))),
        JsonValueKind.Array => (ArrayType, Encode(value.EnumerateArray().Select((element, position) => ($"{position}", element)))),
        JsonValueKind.String => (StringType, EncodeString(Encoding.UTF8.GetBytes(value.GetString()!))),
        JsonValueKind.Number when value.TryGetInt64(out var whole) => (Int64Type, BitConverter.GetBytes(whole)),
        JsonValueKind.Number => (DoubleType, BitConverter.GetBytes(value.GetDouble())),
        JsonValueKind.Null => (NullType, []),
        _ => (BoolType, BitConverter.GetBytes(value.GetBoolean())),
    };

    private static IEnumerable<(string Name, JsonElement Value)> SortedFields(JsonElement value) =>
        value.EnumerateObject().Select(field => (field.Name, field.Value)).OrderBy(field => field.Name, StringComparer.Ordinal);

    private static byte[] EncodeString(byte[] text) => [.. BitConverter.GetBytes(text.Length + 1), .. text, 0];

    private static JsonObject ReadObject(BinaryReader reader)
    {
        var result = new JsonObject();
        reader.ReadInt32();
        while (reader.ReadByte() is not 0 and var type)
        {
            var name = ReadName(reader);
            result[name] = type switch
            {
                ObjectType => ReadObject(reader),
                ArrayType => new JsonArray([.. ReadObject(reader).Select(element => element.Value?.DeepClone())]),
                ObjectIdType => Convert.ToHexString(reader.ReadBytes(12)),
                NullType => null,
                BoolType => reader.ReadBoolean(),
                StringType => Encoding.UTF8.GetString(reader.ReadBytes(reader.ReadInt32())).TrimEnd('\0'),
                DoubleType => reader.ReadDouble(),
                Int32Type => reader.ReadInt32(),
                Int64Type => reader.ReadInt64(),
                _ => throw new InvalidDataException($"The field {name} has the type {type}, which is not expected in a reply."),
            };
        }

        return result;
    }

    private static string ReadName(BinaryReader reader)
    {
        var name = new StringBuilder();
        while (reader.ReadChar() is not '\0' and var letter)
        {
            name.Append(letter);
        }

        return name.ToString();
    }
}
