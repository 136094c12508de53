using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Tests.Replication.Peers;

public enum FrameFault
{
    CutInLength,
    CutInMessage,
    Stalled,
    Damaged,
    Oversized,
}

public enum UpgradeSupport
{
    Full,

    /// <summary>The default of nginx.</summary>
    DropsHeader,

    /// <summary>The response 101 passes, and nothing after it.</summary>
    SwallowsFrames,
}

/// <summary>A proxy before a peer port. It passes all requests, and breaks or holds back frames of a stream on command.</summary>
internal sealed class StreamProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<bool, FrameFault> _faults = new();
    private readonly UpgradeSupport _support;
    private readonly List<byte[]> _held = [];
    private bool _holds;
    private Stream? _toFollower;
    private int _upgrades;
    private int _batches;
    private int _emptyBatches;

    public StreamProxy(UpgradeSupport support)
    {
        _support = support;
        _listener.Start();
        _ = Accept();
    }

    public int TargetPort { get; } = Ports.Free();

    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>The node whose connections are closed, as by a firewall; null for none.</summary>
    public string? RefusedPeer { get; init; }

    /// <summary>The number of requests for an upgrade that were answered.</summary>
    public int Upgrades => Volatile.Read(ref _upgrades);

    /// <summary>The number of frames with entries.</summary>
    public int Batches => Volatile.Read(ref _batches);

    public int EmptyBatches => Volatile.Read(ref _emptyBatches);

    public bool HasPendingFault => !_faults.IsEmpty;

    public int HeldBatches
    {
        get
        {
            lock (_held)
            {
                return _held.Count;
            }
        }
    }

    /// <summary>Keeps the leader's frames, from the next one with entries on, until <see cref="Release"/>.</summary>
    public void Hold() => Volatile.Write(ref _holds, true);

    /// <summary>Passes the held frames on with one write, and holds no more.</summary>
    public void Release()
    {
        lock (_held)
        {
            _toFollower!.Write([.. _held.SelectMany(frame => frame)]);
            _held.Clear();
            _holds = false;
        }
    }

    public void BreakNextFrame(FrameFault fault, bool ofLeader) => _faults[ofLeader] = fault;

    public void Dispose() => _listener.Dispose();

    private static async Task<string> ReadHead(Stream from)
    {
        var head = "";
        var next = new byte[1];
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await from.ReadExactlyAsync(next);
            head += (char)next[0];
        }

        return head;
    }

    /// <summary>Only a cut ends the connection. After the other faults, a node must do that.</summary>
    private static async Task Break(byte[] frame, FrameFault fault, Stream from, Stream to)
    {
        var broken = fault switch
        {
            FrameFault.CutInLength => frame[..2],
            FrameFault.CutInMessage or FrameFault.Stalled => frame[..(frame.Length / 2)],
            FrameFault.Damaged => [.. frame[..^9], (byte)~frame[^9], .. frame[^8..]],
            _ => [0xff, 0xff, 0xff, 0x7f],
        };
        await to.WriteAsync(broken);
        if (fault is not (FrameFault.CutInLength or FrameFault.CutInMessage))
        {
            await from.CopyToAsync(Stream.Null);
        }
    }

    private async Task Accept()
    {
        while (true)
        {
            _ = Forward(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task Forward(TcpClient accepted)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, TargetPort);
        var caller = client.GetStream();
        var node = server.GetStream();
        var head = await ReadHead(caller);
        if (head.Contains($"{PeerSecret.FromHeader}: {RefusedPeer}\r\n", StringComparison.Ordinal))
        {
            return;
        }

        if (head.StartsWith($"GET {PeerRoutes.Stream} ", StringComparison.Ordinal))
        {
            await ForwardStream(head, caller, node);
            return;
        }

        await node.WriteAsync(Encoding.ASCII.GetBytes(head));
        await Task.WhenAny(caller.CopyToAsync(node), node.CopyToAsync(caller));
    }

    private async Task ForwardStream(string head, Stream follower, Stream leader)
    {
        if (_support == UpgradeSupport.DropsHeader)
        {
            head = string.Join("\r\n", head.Split("\r\n").Where(line => !line.Contains("Upgrade", StringComparison.Ordinal)));
        }

        await leader.WriteAsync(Encoding.ASCII.GetBytes(head));
        await follower.WriteAsync(Encoding.ASCII.GetBytes(await ReadHead(leader)));
        Interlocked.Increment(ref _upgrades);
        var toFollower = _support == UpgradeSupport.SwallowsFrames ? Stream.Null : follower;
        await Task.WhenAny(PassFrames(leader, toFollower, ofLeader: true), PassFrames(follower, leader, ofLeader: false));
    }

    private async Task PassFrames(Stream from, Stream to, bool ofLeader)
    {
        while (true)
        {
            var message = await StreamProtocol.ReadAsync(from, int.MaxValue);
            if (message.Length > 0 && _faults.TryRemove(ofLeader, out var fault))
            {
                await Break(StreamProtocol.Frame(message), fault, from, to);
                return;
            }

            var batch = message.Length > 0 && ofLeader ? WireFormat.DecodeStreamedBatch(message) : null;
            if (batch is not null)
            {
                Interlocked.Increment(ref batch.IsEmpty ? ref _emptyBatches : ref _batches);
            }

            var mayHold = batch is { IsEmpty: false } || (ofLeader && HeldBatches > 0);
            if (!mayHold || !TryHold(message, to))
            {
                await to.WriteAsync(StreamProtocol.Frame(message));
            }
        }
    }

    private bool TryHold(byte[] message, Stream follower)
    {
        lock (_held)
        {
            if (_holds)
            {
                _held.Add(StreamProtocol.Frame(message));
                _toFollower = follower;
            }

            return _holds;
        }
    }
}
