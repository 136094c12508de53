namespace RestReplicas.Benchmarks.Stores;

/// <summary>What etcd's own clients say to it, calls of etcdserverpb.KV: each for one key, as long as the others.</summary>
internal static class EtcdGrpc
{
    // The fields of PutRequest and RangeRequest, as protobuf tells them: the number, then how the value is written.
    private const byte Key = (1 << 3) | WithLength;
    private const byte Value = (2 << 3) | WithLength;
    private const byte Serializable = 7 << 3;
    private const byte WithLength = 2;

    /// <summary>One that the cluster was filled with, through the gateway.</summary>
    private static readonly byte[] _filled = Convert.FromBase64String("000000000000");

    /// <summary>It is there only if these calls wrote it.</summary>
    private static readonly byte[] _written = "grpc-only"u8.ToArray();

    public static GrpcCall Put { get; } = new(
        "/etcdserverpb.KV/Put",
        [.. Field(Key, _written), .. Field(Value, Encoding.UTF8.GetBytes(Samples.OfLength(Samples.Bytes)))],
        Proof: Range(_written, linearizable: true));

    public static GrpcCall Get(bool linearizable) => Range(_filled, linearizable);

    private static GrpcCall Range(byte[] key, bool linearizable) => new(
        "/etcdserverpb.KV/Range", [.. Field(Key, key), Serializable, (byte)(linearizable ? 0 : 1)], Samples.Name);

    private static byte[] Field(byte tag, byte[] value)
    {
        using var field = new MemoryStream();
        using var writer = new BinaryWriter(field);
        writer.Write(tag);
        writer.Write7BitEncodedInt(value.Length);
        writer.Write(value);
        return field.ToArray();
    }
}
