namespace RestReplicas.Replication.Peers.Headers;

/// <summary>
/// The headers of heartbeats that let a node go on catching up after a change of leader.
/// </summary>
internal static class CatchUpHeaders
{
    /// <summary>In a request: <see cref="AppendRequest.KeepAfter"/>.</summary>
    public const string KeepAfter = "Replica-Keep-After";

    /// <summary>In a response: the index and the progress of <see cref="AppendResponse.Receiving"/>, with a space between them.</summary>
    public const string Receiving = "Replica-Receiving";

    public static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    public static string Text(SnapshotReceipt receipt) => $"{Text(receipt.Index)} {Text(receipt.Progress)}";

    public static long? ReadNumber(string? value) =>
        long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    public static SnapshotReceipt? ReadReceipt(string? value) =>
        value?.Split(' ').Select(ReadNumber).ToArray() is [{ } index, { } progress, ..] ? new(index, progress) : null;
}
