using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Peers;

/// <summary>The stream between two real nodes. With two voters, each write needs the follower's acknowledgement.</summary>
[Tier(Tier.Full)]
public sealed partial class StreamTests : FolderTest
{
    private const string Secret = "a secret of this cluster";
    private static readonly string[] Names = ["n1", "n2"];
    private static readonly (string, string) NoBatchTimeout = ("Replication:BatchLimit", "00:01:00");

    private WebNode _leader = null!;
    private WebNode _follower = null!;
    private int _writes;

    private StreamSlot Slot => _leader.Peers.StreamTo(_follower.Status.Name)!;

    [Fact]
    public async Task Small_and_large_batches_travel_on_one_stream()
    {
        var proxy = await StartBehindProxies(UpgradeSupport.Full, NoBatchTimeout);
        var stream = await WriteUntilStreamIsOpen();
        var before = proxy.Batches;

        await Write();
        await Write(bytes: 900_000);
        await Write();

        Assert.InRange(proxy.Batches - before, 3, int.MaxValue);
        Assert.Same(stream, Slot.Current);
    }

    [Fact]
    public async Task A_commit_travels_on_the_stream()
    {
        var proxy = await StartBehindProxies(UpgradeSupport.Full, NoBatchTimeout);
        await WriteUntilStreamIsOpen();

        var end = _writes + 10;
        await WriteUntil(() => _writes == end);

        Assert.NotEqual(0, proxy.EmptyBatches);
    }

    [Fact]
    public async Task The_last_commit_of_a_burst_reaches_the_follower_without_a_heartbeat()
    {
        await Start(WebNode.Voters(2), _ => []);
        await WriteUntilStreamIsOpen();
        var heartbeat = TimeSpan.FromMilliseconds(100);
        var waits = new List<TimeSpan>();
        for (var burst = 0; burst < 15; burst++)
        {
            await Task.WhenAll(Enumerable.Range(0, 300).Select(i => _leader.Write($"d{i}").AsTask()));
            var written = Stopwatch.StartNew();
            Assert.True(SpinWait.SpinUntil(() => _follower.Status.View.Commit == _leader.Status.View.Commit, Eventually.Limit));
            waits.Add(written.Elapsed);
        }

        Assert.InRange(waits.Order().ElementAt(waits.Count / 2), TimeSpan.Zero, heartbeat / 4);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_broken_frame_ends_the_stream_and_its_batch_is_repeated(bool ofLeader)
    {
        var proxy = await StartBehindProxies(UpgradeSupport.Full);
        foreach (var fault in Enum.GetValues<FrameFault>())
        {
            var stream = await WriteUntilStreamIsOpen();
            proxy.BreakNextFrame(fault, ofLeader);

            await WriteUntil(() => !proxy.HasPendingFault);

            await Eventually.Holds(() => stream.IsClosed, () => $"the stream ends after {fault}", StreamProtocol.IdleLimit / 2);
        }

        await WriteUntilStreamIsOpen();
    }

    [Theory]
    [InlineData(UpgradeSupport.DropsHeader)]
    [InlineData(UpgradeSupport.SwallowsFrames)]
    public async Task Behind_a_proxy_that_passes_no_stream_batches_are_posted_and_upgrades_are_rare(UpgradeSupport support)
    {
        var proxy = await StartBehindProxies(support);
        await WriteUntil(() => proxy.Upgrades > 0);

        var end = _writes + 20;
        await WriteUntil(() => _writes == end);

        Assert.Null(Slot.Current);
        Assert.Equal(0, proxy.Batches);
        Assert.InRange(proxy.Upgrades, 1, 8);
    }

    [Fact]
    public async Task A_stream_over_TLS_is_replaced_when_either_node_gets_a_new_secret_or_authority()
    {
        var authority = Own(new TestAuthority(Folder));
        var second = Own(new TestAuthority(Folder, "second"));
        authority.Issue("node");
        foreach (var name in Names)
        {
            File.Copy(authority.File, FileOf(name, "authority"));
            await File.WriteAllTextAsync(FileOf(name, "secret"), Secret, Cancelled);
        }

        await Start(Names.ToDictionary(name => name, _ => $"https://127.0.0.1:{Ports.Free()}"), name =>
        [
            ("Tls:PeerCertificate", authority.Certificate("node")), ("Tls:PeerKey", authority.Key("node")),
            ("Tls:Authority", FileOf(name, "authority")), ("Cluster:SecretFile", FileOf(name, "secret")),
            ("Cluster:PreviousSecret", Secret), NoBatchTimeout,
        ]);

        foreach (var name in Names)
        {
            await Append(FileOf(name, "secret"), ", renewed");
            await Append(FileOf(name, "authority"), $"\n{await File.ReadAllTextAsync(second.File, Cancelled)}");
        }

        await WriteUntilStreamIsOpen();

        string FileOf(string name, string kind) => Path.Combine(Folder, $"{name}.{kind}");

        async Task Append(string file, string text)
        {
            var stream = await WriteUntilStreamIsOpen();
            await File.AppendAllTextAsync(file, text, Cancelled);
            await WriteUntil(() => stream.IsClosed);
        }
    }

    [Fact]
    public async Task A_follower_with_TLS_opens_no_stream_to_a_leader_without_it()
    {
        var authority = Own(new TestAuthority(Folder));
        authority.Issue("node");
        var voters = WebNode.Voters(2);
        voters["n2"] = voters["n2"].Replace("http:", "https:", StringComparison.Ordinal);
        await Start(voters, _ =>
        [
            ("Tls:PeerCertificate", authority.Certificate("node")), ("Tls:PeerKey", authority.Key("node")),
            ("Tls:Authority", authority.File),
        ]);
        if (_leader.Name == "n2")
        {
            await Eventually.Holds(async () =>
            {
                await _leader.Send("POST", "/cluster/transfer?to=n1");
                return _follower.Status.Leads;
            });
            (_leader, _follower) = (_follower, _leader);
        }

        await WriteUntil(() => _writes == 20);

        Assert.Null(Slot.Current);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stream_ends_when_either_node_stops(bool isLeader)
    {
        await Start(WebNode.Voters(2), _ => []);
        var stream = await WriteUntilStreamIsOpen();

        await (isLeader ? _leader : _follower).Stop();

        await Eventually.Holds(() => stream.IsClosed, limit: StreamProtocol.IdleLimit / 2);
    }

    [Fact]
    public async Task An_upgrade_needs_the_secret_and_the_current_invitation_and_works_once()
    {
        var proxy = await StartBehindProxies(UpgradeSupport.DropsHeader, ("Cluster:Secret", Secret));
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var invitation = Slot.Invitation!;

        Assert.Contains("401", Assert.Throws<IOException>(() => Open(invitation, hasSecret: false)).Message, StringComparison.Ordinal);
        Assert.Contains("410", Assert.Throws<IOException>(() => Open("a guess")).Message, StringComparison.Ordinal);
        using (Open(invitation))
        {
            await Eventually.Holds(() => Slot.Invitation != invitation);
        }

        await Eventually.Holds(() => Slot.Current is null);
        Assert.Contains("410", Assert.Throws<IOException>(() => Open(invitation)).Message, StringComparison.Ordinal);

        FollowerStream Open(string shown, bool hasSecret = true)
        {
            using var upgrade = _follower.Peers.CreateUpgrade(new Uri($"http://127.0.0.1:{proxy.TargetPort}"), shown);
            if (!hasSecret)
            {
                upgrade.Headers.Remove(PeerSecret.Header);
            }

            return FollowerStream.Open(upgrade, tls: null, ended.Token);
        }
    }

    /// <summary>Returns the proxy before the leader, through which the stream leads.</summary>
    private async Task<StreamProxy> StartBehindProxies(UpgradeSupport support, params (string, string)[] settings)
    {
        var proxies = Names.ToDictionary(name => name, _ => Own(new StreamProxy(support)));
        await Start(
            Names.ToDictionary(name => name, name => proxies[name].Url),
            name => [("Node:PeerListen", $"http://127.0.0.1:{proxies[name].TargetPort}"), .. settings]);
        return proxies[_leader.Name];
    }

    private async Task Start(Dictionary<string, string> voters, Func<string, (string, string)[]> settings)
    {
        var nodes = new List<WebNode>();
        foreach (var name in Names)
        {
            nodes.Add(Own(await WebNode.Start(name, Folder, voters, [WebNode.KeepsLeading, .. settings(name)])));
        }

        await Eventually.Holds(() => nodes.Exists(node => node.Status.Leads));
        _leader = nodes.Single(node => node.Status.Leads);
        _follower = nodes.Single(node => node != _leader);
    }

    private async Task<LeaderStream> WriteUntilStreamIsOpen()
    {
        LeaderStream? stream = null;
        await WriteUntil(() => (stream = Slot.Current) is not null);
        return stream!;
    }

    private Task WriteUntil(Func<bool> condition) => Eventually.Holds(async () =>
    {
        await Write();
        return condition();
    });

    /// <summary>Writes a document, and checks that the follower gets it.</summary>
    private async Task Write(int bytes = 10)
    {
        var id = $"d{++_writes}";
        var json = $$"""{"text":"{{new string('x', bytes)}}"}""";
        Assert.IsType<WriteResult.Applied>(await _leader.Write(id, json));
        await _follower.CatchesUpWith(_leader);
        Assert.Equal(json, _follower.Body(id));
    }
}
