namespace RestReplicas.Tests.Api.Errors;

/// <summary>What no HTTP client would send: requests by hand, over a connection of their own.</summary>
public class BrokenRequestTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string JsonHeaders = "HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task A_body_shorter_than_its_Content_Length_is_not_stored()
    {
        await Record.ExceptionAsync(() => Raw($"PUT /v1/bad/short {JsonHeaders}Content-Length: 100\r\n\r\n{{\"a\":1}}", closes: true));

        (await Node.Get("/v1/bad/short")).Is(404);
    }

    public static TheoryData<string, bool, int, string> BrokenBodies => new()
    {
        { "Content-Length: 100\r\n\r\n{\"a\":1}", false, 408, "invalid-request" }, // it stops coming
        { "Content-Length: 999999999999\r\n\r\n", false, 413, "too-large" },
        { $"Transfer-Encoding: chunked\r\n\r\n{string.Concat(Enumerable.Repeat($"10000\r\n{new string(' ', 0x10000)}\r\n", 40))}0\r\n\r\n", false, 413, "too-large" },
        { "Transfer-Encoding: chunked\r\n\r\nZZ\r\n{}\r\n0\r\n\r\n", true, 400, "invalid-request" },
    };

    [Theory, Tier(Tier.Full)]
    [MemberData(nameof(BrokenBodies), DisableDiscoveryEnumeration = true)]
    public async Task A_stalled_oversized_or_badly_chunked_body_gets_a_4xx_problem_and_is_not_stored(
        string rest, bool closes, int status, string type)
    {
        var answer = await Raw($"PUT /v1/bad/body {JsonHeaders}{rest}", closes);

        Assert.StartsWith($"HTTP/1.1 {status} ", answer, StringComparison.Ordinal);
        Assert.True(answer.ContainsAll("application/problem+json", $"\"type\":\"{type}\""), answer);
        (await Node.Get("/v1/bad/body")).Is(404);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("only")]
    [InlineData("first", "second")]
    public async Task A_client_that_half_closes_its_connection_gets_exactly_one_response_per_request(params string[] ids)
    {
        var requests = string.Concat(ids.Select(id => $"PUT /v1/halves/{id} {JsonHeaders}Content-Length: 7\r\n\r\n{{\"a\":1}}"));

        var answers = await Raw(requests, closes: true, answers: int.MaxValue);

        Assert.Equal(ids.Select(_ => "HTTP/1.1 201 Created"), Regex.Matches(answers, "HTTP/[^\r]*").Select(line => line.Value));
        Assert.Equal("{\"a\":1}", (await Node.Get($"/v1/halves/{ids[^1]}")).Text);
    }

    /// <summary>As curl --http2-prior-knowledge sends it: preface, settings, and the headers of the first request (RFC 9113 §3.4).</summary>
    [Fact]
    public async Task A_cleartext_HTTP_2_client_gets_an_HTTP_2_error_saying_that_TLS_is_needed()
    {
        var answer = await Raw("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0", closes: false);

        Assert.StartsWith("\0\0\0\u0004\0", answer, StringComparison.Ordinal);
        Assert.Contains("HTTP/2 needs TLS", answer, StringComparison.Ordinal);
    }

    /// <summary>Kestrel refuses them before any of the program has seen them.</summary>
    public static TheoryData<int, string> Unreadable => new()
    {
        { 431, $"PUT /v1/bad/x HTTP/1.1\r\nHost: x\r\n{string.Concat(Enumerable.Range(0, 1000).Select(i => $"X-{i}: 1\r\n"))}\r\n" },
        { 431, $"GET /v1 HTTP/1.1\r\nHost: x\r\nX: {new string('x', 40_000)}\r\n\r\n" },
        { 414, $"GET /v1/bad?cursor={new string('x', 10_000)} HTTP/1.1\r\nHost: x\r\n\r\n" },
        { 414, $"DELETE /v1/bad/{new string('x', 100_000)} HTTP/1.1\r\nHost: x\r\n\r\n" },
        { 400, "GET /v1/%00 HTTP/1.1\r\nHost: x\r\n\r\n" },
        { 400, "GET /v1 HTTP/1.1\r\n\r\n" },
        { 400, "GET /v1 HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n" },
        { 400, "PUT /v1/bad/x HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: two\r\n\r\n{}" },
        { 400, "GET /v1 HTTP/1.1\r\nHost: x\r\nNo colon\r\n\r\n" },
        { 400, "no HTTP at all\r\n\r\n" },
        { 505, "GET /v1 HTTP/3.7\r\nHost: x\r\n\r\n" },
    };

    [Theory]
    [MemberData(nameof(Unreadable))]
    public async Task A_request_that_Kestrel_cannot_parse_gets_a_problem_response(int status, string request)
    {
        var answer = await Raw(request, closes: false);

        Assert.StartsWith($"HTTP/1.1 {status} ", answer, StringComparison.Ordinal);
        Assert.Contains("Content-Type: application/problem+json", answer, StringComparison.Ordinal);
        Assert.Contains("Connection: close", answer, StringComparison.Ordinal);
        Assert.Contains("Replica-Node: n1", answer, StringComparison.Ordinal);
        var problem = JsonElement.Parse(answer[answer.IndexOf("\r\n\r\n", StringComparison.Ordinal)..]);
        Assert.Equal(
            ("invalid-request", status, "none"),
            (problem.GetProperty("type").GetString(), problem.GetProperty("status").GetInt32(), problem.GetProperty("outcome").GetString()));
    }

    [Theory]
    [InlineData("GET /v1/hotels?city=Malmö HTTP/1.1\r\nHost: x\r\n\r\n", "%C3%B6")]
    [InlineData("GET /v1/hotels?city=New York HTTP/1.1\r\nHost: x\r\n\r\n", "%20")]
    [InlineData("GET /v1 HTTP/1.1\r\nHost: x\r\nX-Api-Key: rr_1\r\r\n\r\n", "line end")]
    public async Task An_unescaped_URL_character_or_a_stray_line_end_gets_a_hint_in_the_error(string request, string hint) =>
        Assert.Contains(hint, await Raw(request, closes: false), StringComparison.Ordinal);

    /// <summary>What was asked before it is answered before it.</summary>
    [Fact]
    public async Task A_valid_request_pipelined_before_a_malformed_request_gets_its_own_response()
    {
        var answer = await Raw("GET /health/live HTTP/1.1\r\nHost: x\r\n\r\nno HTTP at all\r\n\r\n", closes: false, answers: 2);

        Assert.StartsWith("HTTP/1.1 200 ", answer, StringComparison.Ordinal);
        Assert.Matches("HTTP/1.1 400 Bad Request\r\n(.+\r\n)*Content-Type: application/problem\\+json", answer);
        Assert.Equal(2, Regex.Count(answer, "HTTP/1.1 "));
    }

    /// <summary>One answer, as a client receives it that builds its requests by hand.</summary>
    private async Task<string> Raw(string request, bool closes, int answers = 1)
    {
        using var client = await Node.Connect(request);
        var stream = client.GetStream();
        if (closes)
        {
            client.Client.Shutdown(SocketShutdown.Send);
        }

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        patience.CancelAfter(TimeSpan.FromSeconds(60));
        var answer = "";
        var buffer = new byte[4096];
        int read;
        while (!IsWhole(answer, answers) && (read = await stream.ReadAsync(buffer, patience.Token)) > 0)
        {
            answer += Encoding.ASCII.GetString(buffer, 0, read);
        }

        return answer;
    }

    private static bool IsWhole(string answer, int answers)
    {
        for (; answers > 0; answers--)
        {
            if (Regex.Match(answer, "Content-Length: ([0-9]+)\r\n(?:.+\r\n)*\r\n") is not { Success: true } head)
            {
                return false;
            }

            var end = head.Index + head.Length + int.Parse(head.Groups[1].ValueSpan, CultureInfo.InvariantCulture);
            if (answer.Length < end)
            {
                return false;
            }

            answer = answer[end..];
        }

        return true;
    }
}
