using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Tests.Replication.Peers;

public sealed partial class PeerClientTests
{
    private IEnumerable<string> PushLines =>
        _log.Text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.StartsWith("Pushes", StringComparison.Ordinal));

    [Fact]
    public void Each_series_of_retries_logs_its_beginning_and_its_end_with_its_own_counts()
    {
        _wire.Answer = attempt => attempt is 2 or 3 or 5 ? throw new HttpRequestException("cut") : Ok(Messages.Responses["matched"]);

        for (var batch = 0; batch < 4; batch++)
        {
            SendBatch();
        }

        Assert.Equal(new PushStatus("n2", Retries: 3, CircuitBreaks: 0, Failing: false), _client.PushesTo(Peer));
        string[] expected =
        [
            "Pushes to n2 fail, and are retried: cut", "Pushes to n2 succeed again (retries: 2, circuit breaks: 0)",
            "Pushes to n2 fail, and are retried: cut", "Pushes to n2 succeed again (retries: 1, circuit breaks: 0)",
        ];
        Assert.Equal(expected, PushLines);
    }

    [Fact]
    public void A_failed_empty_batch_leaves_no_series_of_retries_open()
    {
        _wire.Answer = _ => new(HttpStatusCode.BadGateway);

        _client.Send(new(Peer, 1, Messages.Append(), Through: Messages.Append().Previous.Index), append => append, _inputs.Add);

        Assert.Equal(new RequestFailed(Peer, 1), Next());
        Assert.NotEmpty(_wire.Sent);
        Assert.False(_client.PushesTo(Peer)!.Failing);
    }

    [Theory]
    [InlineData(HttpStatusCode.BadGateway, 3, 1)]
    [InlineData(HttpStatusCode.Unauthorized, 4, 0)]
    public void A_series_counts_only_sent_requests_and_ends_with_the_leadership(HttpStatusCode status, int retries, int breaks)
    {
        _wire.Answer = _ => new(status);
        for (var batch = 0; batch < 5; batch++)
        {
            SendBatch();
        }

        Assert.Equal(retries + 1, _wire.Sent.Count);
        Assert.Equal(new PushStatus("n2", retries, breaks, Failing: true), _client.PushesTo(Peer));

        _client.CancelBatches();

        Assert.Equal([$"Pushes to n2 are no longer needed (retries: {retries}, circuit breaks: {breaks})"], PushLines.Skip(1));
    }
}
