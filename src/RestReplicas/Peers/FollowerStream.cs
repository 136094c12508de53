using System.Net.Security;
using RestReplicas.Common;

namespace RestReplicas.Peers;

/// <summary>
/// The follower's end of a stream. All calls block, so that the kernel wakes the reading thread directly. After one asynchronous call,
/// .NET would pass every frame through its socket engine and its thread pool. That rules out <see cref="HttpClient"/> for the upgrade.
/// </summary>
internal sealed class FollowerStream : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    /// <summary>The limit of each read and write. It ends the stream of a leader that has vanished.</summary>
    private static readonly int TimeoutMilliseconds = (int)(StreamProtocol.IdleLimit * 1.5).TotalMilliseconds;

    private readonly Stream _connection;
    private readonly BufferedStream _input;

    private FollowerStream(Stream connection)
    {
        _connection = connection;
        _input = new BufferedStream(connection, BufferBytes);
    }

    /// <summary>Connects to the leader, sends the request for an upgrade, and answers the first frame.</summary>
    /// <param name="tls">Null for a URL with <c>http://</c>.</param>
    /// <param name="ended">Closes the connection, also after this method has returned.</param>
    public static FollowerStream Open(HttpRequestMessage upgrade, SslClientAuthenticationOptions? tls, CancellationToken ended)
    {
        var network = new NetworkStream(Connect(upgrade.RequestUri!, ended), ownsSocket: true);
        Stream connection = tls is null ? network : new SslStream(network);
        try
        {
            if (connection is SslStream secure)
            {
                secure.AuthenticateAsClient(tls!);
            }

            var stream = new FollowerStream(connection);
            stream.Upgrade(upgrade);
            StreamProtocol.Read(stream._input, maxBytes: 0);
            connection.Write(StreamProtocol.Frame([]));
            return stream;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public BatchFrame Read(int maxBytes) => WireFormat.DecodeStreamedBatch(StreamProtocol.Read(_input, maxBytes));

    public void Write(Response response) => _connection.Write(StreamProtocol.Frame(WireFormat.EncodeForStream(response).Span));

    public void Dispose() => _connection.Dispose();

    private static Socket Connect(Uri url, CancellationToken ended)
    {
        var addresses = HostNames.Find(new DnsEndPoint(url.IdnHost, url.Port), ended).AsTask().GetAwaiter().GetResult();
        for (var i = 0; ; i++)
        {
            var socket = new Socket(addresses[i].AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            {
                NoDelay = true,
                ReceiveTimeout = TimeoutMilliseconds,
                SendTimeout = TimeoutMilliseconds,
            };
            ended.Register(socket.Dispose);
            try
            {
                socket.Connect(addresses[i]);
                return socket;
            }
            catch (SocketException)
            {
                socket.Dispose();
                if (i == addresses.Length - 1)
                {
                    throw;
                }
            }
        }
    }

    private void Upgrade(HttpRequestMessage request)
    {
        var url = request.RequestUri!;
        var headers = string.Concat(request.Headers.NonValidated.Select(header => $"{header.Key}: {header.Value}\r\n"));
        _connection.Write(Encoding.ASCII.GetBytes($"GET {url.PathAndQuery} HTTP/1.1\r\nHost: {url.Authority}\r\n{headers}\r\n"));
        var statusLine = ReadResponseHead().Split("\r\n")[0];
        if (!statusLine.StartsWith("HTTP/1.1 101", StringComparison.Ordinal))
        {
            throw new IOException($"The response to the upgrade was '{statusLine}'.");
        }
    }

    private string ReadResponseHead()
    {
        var head = new byte[PeerClient.MaxResponseBytes];
        for (var length = 1; length <= head.Length; length++)
        {
            _input.ReadExactly(head, length - 1, 1);
            if (head.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
            {
                return Encoding.ASCII.GetString(head, 0, length);
            }
        }

        throw new IOException("The response to the upgrade has no end.");
    }
}
