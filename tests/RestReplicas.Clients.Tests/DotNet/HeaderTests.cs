using RestReplicas.Client;
using RestReplicas.Client.Sending;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>What decides about a document comes from the nodes, whatever proxies do to headers and statuses.</summary>
public sealed class HeaderTests
{
    private const string Listed = """{"items":[{"id":"a","version":"1.7","updatedAt":"2026-01-01T00:00:00Z","expiresAt":"2099-12-31T12:00:00.250Z","document":{"owner":"one","count":1}}],"next":null}""";

    private static readonly Request Write = new(HttpMethod.Put, "/v1/counters/a") { IdempotencyKey = "mine" };

    [Theory]
    [InlineData("ETag: W/\"1.1\"; Replica-Expires: 2099-12-31T12:00:00.250Z; Expires: 0", 200, "GET/a PUT/a?expires=2099-12-31T12:00:00.250Z GET/a")]
    [InlineData("ETag: \"1.1-gzip\"; Replica-Expires: never; Expires: 0", 200, "GET/a PUT/a GET/a")]
    [InlineData("ETag: \"1.1\"; Expires: 0", 200, "GET/a GET?.id=%22a%22 PUT/a?expires=2099-12-31T12:00:00.250Z GET/a GET?.id=%22a%22")]
    [InlineData("ETag: \"5f3a-61b\"; Replica-Expires: never", 200, "GET/a GET?.id=%22a%22 PUT/a?expires=2099-12-31T12:00:00.250Z GET/a GET?.id=%22a%22")] // a proxy's own
    [InlineData("ETag: \"1234\"; Replica-Expires: never", 200, "GET/a GET?.id=%22a%22 PUT/a?expires=2099-12-31T12:00:00.250Z GET/a GET?.id=%22a%22")]
    public async Task UpdateAsync_keeps_a_documents_expiry_even_if_the_response_headers_are_unusable(
        string headers, int list, string requests)
    {
        var nodes = new ScriptedNodes(got => got.Method == "PUT" ? Answer(HttpStatusCode.OK, """{"id":"a","version":"1.8"}""", version: null)
            : got.Target.Contains(".id", StringComparison.Ordinal) ? Answer((HttpStatusCode)list, Listed)
            : Read(headers));

        Assert.Equal("1.8", (await nodes.Counters().UpdateAsync("a", counter => counter, Cancelled)).Version);
        Assert.Equal(new("one", 1), (await nodes.Counters().GetAsync("a", cancellationToken: Cancelled))!.Value);

        Assert.Equal(requests, string.Join(' ', nodes.Received.Select(got => got.Method + got.Target["/v1/counters".Length..])));
    }

    [Fact]
    public async Task An_HTML_page_from_a_proxy_is_not_mistaken_for_a_response_about_the_document()
    {
        var nodes = new ScriptedNodes(got => got.Method == "PUT" ? new(HttpStatusCode.OK) { Content = new StringContent("<html>", null, "text/html") }
            : got.Target.Contains('?', StringComparison.Ordinal) ? Answer(HttpStatusCode.OK, Listed)
            : Answer(HttpStatusCode.NotFound, "<html>"));
        var counters = nodes.Counters();

        Assert.Equal("1.7", (await counters.GetAsync("a", cancellationToken: Cancelled))!.Version);
        var delete = await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.DeleteAsync("a", cancellationToken: Cancelled));
        var login = await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.PutAsync("a", new("one", 1), cancellationToken: Cancelled));

        nodes = new(got => got.Target.Contains('?', StringComparison.Ordinal) ? Answer(HttpStatusCode.Forbidden) : Read("ETag: \"1.1\""));
        await Assert.ThrowsAsync<ReplicaStoreException>(() => nodes.Counters().UpdateAsync("a", counter => counter, Cancelled)); // it may be gone by itself one day
        Assert.Equal(HttpStatusCode.NotFound, delete.StatusCode);
        Assert.Matches("PUT /v1/counters/a .*200", login.Message);
    }

    [Theory]
    [InlineData(true, "idempotency key")]
    [InlineData(false, "did not happen")]
    public void A_writes_outcome_stays_unknown_if_one_attempt_timed_out_and_the_retry_could_not_connect(bool wasSent, string outcome)
    {
        var failures = new Failures(Write);
        failures.Add(new("http://n1"), new OperationCanceledException(), wasSent, TimeSpan.FromSeconds(7));
        Assert.Equal((true, 7000), (failures.Reason.ContainsAll("http://n1 "), failures.Backoff.TotalMilliseconds));
        failures.Add(new("http://n1"), new HttpRequestException("refused"), wasSent: false, TimeSpan.Zero);

        var error = Assert.IsType<ReplicaStoreException>(failures.GiveUp(Cancelled));

        Assert.Matches($"PUT /v1/counters/a .*http://n1 .*{error.InnerException!.Message}.*{outcome}", error.Message);
        Assert.Equal(wasSent ? WriteOutcome.Unknown : WriteOutcome.NotApplied, error.Outcome);
    }

    [Theory]
    [InlineData(307, 1, 0, "http://n9")]
    [InlineData(429, 1, 1000, "429")]
    [InlineData(429, 3600, 10_000, "429")]
    [InlineData(503, 1, 100, "503")]
    public async Task The_backoff_for_a_node_depends_on_the_status_code_and_a_capped_Retry_After(
        int status, int retryAfter, int milliseconds, string reason)
    {
        using var silence = new CancellationTokenSource();
        using var response = new HttpResponseMessage((HttpStatusCode)status) { Headers = { Location = new("http://n9/v1/counters/a"), RetryAfter = new(TimeSpan.FromSeconds(retryAfter)) } };
        var failures = new Failures(Write);

        failures.Add(new("http://n1"), await Client.Sending.Response.Read(response, silence, TimeSpan.FromSeconds(1)));

        Assert.Equal((true, milliseconds), (failures.Reason.ContainsAll("http://n1 ", reason), failures.Backoff.TotalMilliseconds));
    }

    [Theory]
    [InlineData(10, 8000)]
    [InlineData(1000, 60_000)]
    [InlineData(0, 1)]
    public void The_client_sends_80_percent_of_its_own_time_limit_as_the_timeout_parameter_but_at_most_a_minute(
        int seconds, int milliseconds)
    {
        using var message = Write.CreateMessage(new("http://n1"), apiKey: null, minPosition: null, TimeSpan.FromSeconds(seconds));

        Assert.Equal(($"http://n1/v1/counters/a?timeout={milliseconds}", "Idempotency-Key: mine"), ($"{message.RequestUri}", $"{message.Headers}".Trim()));
        Assert.Equal(8, (Write with { Body = new byte[2 << 20], Wait = TimeSpan.FromSeconds(5) }).TimeoutOf(TimeSpan.FromSeconds(1)).TotalSeconds);
    }

    private static HttpResponseMessage Read(string headers)
    {
        var answer = Answer(HttpStatusCode.OK, """{"owner":"one","count":1}""", version: null);
        foreach (var header in headers.Split("; ").Select(header => header.Split(": ")))
        {
            _ = answer.Headers.TryAddWithoutValidation(header[0], header[1]) || answer.Content.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        return answer;
    }
}
