namespace RestReplicas.Harness.Networks;

/// <summary>
/// The first bytes of a connection, and the node that they name. A search for the socket's owner in /proc would take longer than a
/// node waits, on a busy machine with many connections.
/// </summary>
internal sealed record RequestHead(string Caller, byte[] Bytes)
{
    private const string Header = "Replica-From: ";

    /// <exception cref="IOException">The connection has ended, or is not from a node. No cut would hold such a caller.</exception>
    public static async Task<RequestHead> Receive(Socket socket, CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        var length = 0;
        while (buffer.AsSpan(0, length).IndexOf("\r\n\r\n"u8) < 0)
        {
            var count = await socket.ReceiveAsync(buffer.AsMemory(length), cancellationToken);
            length += count > 0 ? count : throw new IOException("The request has no complete head.");
        }

        var lines = Encoding.Latin1.GetString(buffer, 0, length).Split("\r\n");
        var named = Array.Find(lines, line => line.StartsWith(Header, StringComparison.Ordinal));
        return named is null ? throw new IOException("The request names no node.") : new(named[Header.Length..], buffer[..length]);
    }
}
