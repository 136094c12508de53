namespace RestReplicas.Tests.Replication.Peers;

// Only the refusal of a peer port is a wrong secret.
public sealed partial class PeerClientTests
{
    [Theory]
    [InlineData("Bearer", "{}")]
    [InlineData("Basic realm=\"proxy\"", "")]
    [InlineData(null, "<html>Unauthorized</html>")]
    public async Task A_401_with_a_challenge_or_a_body_is_no_wrong_secret(string? challenge, string body)
    {
        _wire.Answer = _ => Refusal();

        Assert.IsType<RequestFailed>(Send(Heartbeat));
        Assert.IsType<RequestFailed>(SendBatch());

        Assert.Equal("The address of n2, http://n2:2, is not a peer port.", Assert.Single(_diagnostic));
        Assert.Equal(2, _wire.Sent.Count);
        Assert.Null(await _client.GetStatus(Peer, Eventually.Limit, Cancelled));
        Assert.False(_client.RefusesSecret(Peer));
        Assert.True((await _client.Reach(Peer, new("n1"), Eventually.Limit)).IsOtherPort);

        HttpResponseMessage Refusal()
        {
            var response = new HttpResponseMessage(HttpStatusCode.Unauthorized) { Content = new StringContent(body) };
            if (challenge is not null)
            {
                response.Headers.Add("WWW-Authenticate", challenge);
            }

            return response;
        }
    }

    [Theory]
    [InlineData(HttpStatusCode.Unauthorized, "refuses this node's Cluster:Secret")]
    [InlineData(HttpStatusCode.NotFound, "is not a peer port")]
    [InlineData(HttpStatusCode.OK, "is not a peer port")]
    [InlineData(HttpStatusCode.BadGateway, "responds with 502")]
    public async Task An_empty_response_to_a_status_request_is_explained(HttpStatusCode status, string failure)
    {
        _wire.Answer = _ => new(status);

        var result = await _client.Reach(Peer, new("n1"), Eventually.Limit);

        Assert.Equal($"http://n2:2 {failure}", result.Failure);
        Assert.Null(await _client.GetStatus(Peer, Eventually.Limit, Cancelled));
        Assert.Equal(status == HttpStatusCode.Unauthorized, _client.RefusesSecret(Peer));
    }
}
