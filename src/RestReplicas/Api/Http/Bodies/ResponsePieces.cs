namespace RestReplicas.Api.Http.Bodies;

/// <summary>
/// Writes large responses in pieces, as the client reads them: Kestrel buffers a copy of all that is written in one call.
/// </summary>
public static class ResponsePieces
{
    /// <summary>The size of a piece. A response that is no larger is written in one call.</summary>
    public const int Size = 64 * 1024;

    public static Task Write(HttpContext context, Stream response, ReadOnlyMemory<byte> bytes, CancellationToken cancelled) =>
        bytes.Length <= Size ? response.WriteAsync(bytes, cancelled).AsTask() : WriteInTurns(context, response, bytes, cancelled);

    private static async Task WriteInTurns(HttpContext context, Stream response, ReadOnlyMemory<byte> bytes, CancellationToken cancelled)
    {
        var work = RequestWork.Of(context);
        while (!bytes.IsEmpty)
        {
            var piece = bytes[..Math.Min(Size, bytes.Length)];
            bytes = bytes[piece.Length..];
            await work.WaitForPiece(context, cancelled);
            await response.WriteAsync(piece, cancelled);
        }
    }
}
