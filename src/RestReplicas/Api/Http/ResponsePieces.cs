using RestReplicas.Api.Limits;

namespace RestReplicas.Api.Http;

/// <summary>
/// Writes large responses in pieces, as the client reads them: Kestrel buffers a copy of all that is written in one call.
/// </summary>
public static class ResponsePieces
{
    /// <summary>The size of a piece. A response that is no larger is written in one call.</summary>
    public const int Size = 64 * 1024;

    public static Task Write(Stream response, ReadOnlyMemory<byte> bytes, CancellationToken cancelled) =>
        bytes.Length <= Size ? response.WriteAsync(bytes, cancelled).AsTask() : WriteInTurns(response, bytes, cancelled);

    private static async Task WriteInTurns(Stream response, ReadOnlyMemory<byte> bytes, CancellationToken cancelled)
    {
        while (!bytes.IsEmpty)
        {
            var piece = bytes[..Math.Min(Size, bytes.Length)];
            bytes = bytes[piece.Length..];
            await FairScheduler.Next(cancelled);
            await response.WriteAsync(piece, cancelled);
        }
    }
}
