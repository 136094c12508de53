using System.Net.Security;
using RestReplicas.Common;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers.Streams;

/// <summary>
/// The follower's end of a stream. All calls block, so that the kernel wakes the reading thread directly. After one asynchronous call,
/// .NET would pass every frame through its socket engine and its thread pool. That rules out <see cref="HttpClient"/> for the upgrade.
/// </summary>
internal sealed class FollowerStream : IDisposable
{
    /// <summary>The limit of each read and write. It ends the stream of a leader that has vanished.</summary>
    private static readonly int TimeoutMilliseconds = (int)(StreamProtocol.IdleLimit * 1.5).TotalMilliseconds;

    private readonly Stream _connection;
    private readonly ReceiveBuffer _input;
    private readonly ArrayBufferWriter<byte> _output = new();

    private FollowerStream(Stream connection, Socket socket)
    {
        _connection = connection;
        _input = new ReceiveBuffer(connection, () => socket.Available);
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

            var stream = new FollowerStream(connection, network.Socket);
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

    /// <summary>Waits for the next batch, and returns it together with the later ones that have arrived.</summary>
    /// <param name="maxBytes">The limit for a frame. No further frame is read once the frames have that size together.</param>
    public List<BatchFrame> ReadArrived(int maxBatches, int maxBytes)
    {
        var batches = new List<BatchFrame>();
        var bytes = 0L;
        do
        {
            var message = StreamProtocol.Read(_input, maxBytes);
            batches.Add(WireFormat.DecodeStreamedBatch(message));
            bytes += message.Length;
        }
        while (batches.Count < maxBatches && bytes < maxBytes && StreamProtocol.HasFrame(_input));
        return batches;
    }

    /// <summary>Sends the responses with one write.</summary>
    public void Write(IEnumerable<Response> responses)
    {
        _output.ResetWrittenCount();
        foreach (var response in responses)
        {
            _output.Write(StreamProtocol.Frame(WireFormat.EncodeForStream(response).Span));
        }

        _connection.Write(_output.WrittenSpan);
    }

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
        var head = new byte[WireFormat.MaxResponseBytes];
        for (var length = 1; length <= head.Length; length++)
        {
            _input.Read(head.AsSpan(length - 1, 1));
            if (head.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
            {
                return Encoding.ASCII.GetString(head, 0, length);
            }
        }

        throw new IOException("The response to the upgrade has no end.");
    }
}
