namespace RestReplicas.Tests.Replication.Peers;

public sealed partial class PeerClientTests
{
    private static Header OfPeer => Messages.Header with { From = Peer };

    private IEnumerable<string> HostsTried => _wire.Sent.Select(request => request.RequestUri!.Host);

    [Theory]
    [InlineData("nobody")]
    [InlineData("another node")]
    [InlineData("another cluster")]
    public void When_a_stored_address_fails_the_configured_one_is_tried_and_kept(string atStoredAddress)
    {
        _client.AddStored(new PeerAddress(Peer, "http://stored:5"));
        _wire.Answer = attempt => (attempt, atStoredAddress) switch
        {
            (1, "nobody") => throw new HttpRequestException("refused"),
            (1, "another node") => Ok(Messages.Responses["matched"]),
            (1, _) => Ok(Messages.Responses["refused"] with { Header = OfPeer }),
            _ => Ok(Messages.Responses["matched"] with { Header = OfPeer }),
        };

        SendHeartbeats(3);

        Assert.Equal(["stored", "n2", "n2"], HostsTried);
    }

    [Fact]
    public void Hints_and_the_configured_address_take_turns_until_the_peer_reports_its_own()
    {
        _wire.Answer = _ => throw new HttpRequestException("refused");
        _client.AddStored(new PeerAddress(Peer, "http://stored:5"));
        _client.AddHint(new PeerAddress(Peer, "http://heard:5"));
        SendHeartbeats(4);

        _client.SetReported(Peer, "http://own:5");
        _client.AddHint(new PeerAddress(Peer, "http://heard:5"));
        SendHeartbeats(2);

        Assert.Equal(["stored", "n2", "heard", "stored", "own", "own"], HostsTried);
    }

    [Fact]
    public void A_configured_address_that_another_node_has_taken_over_is_not_tried_again()
    {
        _client.AddStored(new PeerAddress(Peer, "http://stored:5"));
        _wire.Answer = attempt => attempt == 2 ? Ok(Messages.Responses["matched"]) : throw new HttpRequestException("refused");

        SendHeartbeats(4);

        Assert.Equal(["stored", "n2", "stored", "stored"], HostsTried);
    }

    [Fact]
    public async Task A_status_is_requested_at_all_addresses_and_the_peers_own_counts()
    {
        _client.AddStored(new PeerAddress(Peer, "http://stored:5"));
        _wire.Answer = attempt => new HttpResponseMessage { Content = WebNode.Content($$"""{"name":"n{{attempt}}"}""") };

        var status = await _client.GetStatus(Peer, Eventually.Limit, Cancelled);

        Assert.Equal("n2", status?.Name);
        Assert.Equal(["stored", "n2"], HostsTried);
    }

    [Fact]
    public async Task No_request_goes_to_the_learned_address_of_a_departed_node()
    {
        _wire.Answer = _ => throw new HttpRequestException("refused");
        _client.SetReported(Peer, "http://moved:5");
        _client.SetReported(new NodeName("n9"), "http://learner:5");

        _client.KeepOnly([]);
        await _client.FetchEntry(Messages.Previous);

        Assert.Equal(["n2"], HostsTried);
    }

    [Fact]
    public void A_node_without_TLS_takes_no_hint_that_needs_it()
    {
        _client.AddStored(new PeerAddress(Peer, "https://stored:5"));
        _client.AddHint(new PeerAddress(Peer, "https://heard:5"));

        Assert.Equal([new Uri("http://n2:2")], _client.UrlsOf(Peer));
    }

    private void SendHeartbeats(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Send(Heartbeat);
        }
    }
}
