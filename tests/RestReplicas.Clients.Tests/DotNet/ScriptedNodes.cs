using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>What a node got.</summary>
/// <param name="Target">The path and the query, without the time that the node has.</param>
/// <param name="Headers">Without the keys.</param>
/// <param name="Number">From 1.</param>
internal sealed record RecordedRequest(int Number, string Node, string Method, string Target, string? Key, string Headers, string Body);

/// <summary>Nodes that answer as a test says, without a network. Requests for the list of nodes are not among them.</summary>
internal sealed class ScriptedNodes(Func<RecordedRequest, Task<HttpResponseMessage>> answer) : HttpMessageHandler
{
    private static readonly Regex Limit = new(@"timeout=\d+&|\?timeout=\d+$");

    private readonly ConcurrentQueue<RecordedRequest> _got = [];

    public ScriptedNodes(Func<RecordedRequest, HttpResponseMessage> answer)
        : this(got => Task.FromResult(answer(got)))
    {
    }

    /// <summary>What the nodes say that the nodes are.</summary>
    public IReadOnlyList<string> AdvertisedNodes { get; init; } = [];

    /// <summary>The cluster to which a balancer sends requests for that list.</summary>
    public string? Cluster { get; init; }

    /// <summary>Of the next store. With the default consistency, each read would have one more parameter.</summary>
    public ReplicaStoreOptions Options { get; } =
        new() { ApiKey = "rr_key", NodeTimeout = TimeSpan.FromSeconds(10), Consistency = ReadConsistency.Session };

    /// <summary>In the order in which it came.</summary>
    public IReadOnlyList<RecordedRequest> Received => [.. _got];

    public ReplicaStore Store(string nodes = "http://n1", TimeSpan? timeout = null, TimeSpan? nodeTimeout = null)
    {
        (Options.Nodes, Options.Timeout, Options.NodeTimeout) = (nodes, timeout ?? Options.Timeout, nodeTimeout ?? Options.NodeTimeout);
        return new(Options, new HttpClient(this) { Timeout = Timeout.InfiniteTimeSpan });
    }

    public ReplicaCollection<Counter> Counters() => Store().Collection<Counter>("counters");

    /// <param name="version">Of a document, whose headers are there then, too.</param>
    /// <param name="cluster">If the answer comes through a balancer.</param>
    public static HttpResponseMessage Answer(HttpStatusCode status, string body = "", string? position = null, string? version = "1.1", string? cluster = null)
    {
        var response = new HttpResponseMessage(status) { Content = new StringContent(body, Encoding.UTF8, "application/json") };
        var document = version is null ? null : $"\"{version}\"";
        foreach (var (name, value) in new[] { ("Replica-Position", position), ("Replica-Cluster", cluster), ("ETag", document), ("Replica-Expires", document is null ? null : "never") })
        {
            _ = value is not null && response.Headers.TryAddWithoutValidation(name, value);
        }

        return response;
    }

    public static HttpResponseMessage Written() => Answer(HttpStatusCode.OK, """{"id":"a","version":"1.2"}""", "1.2", "1.2");

    public static HttpResponseMessage Refusal(HttpStatusCode status, string type, string? outcome = "none", string? position = null) => Answer(
        status,
        $$"""{"type":"{{type}}","detail":"No.","outcome":{{JsonSerializer.Serialize(outcome)}},"current":"1.2","path":"/operations/3/id"{{(outcome == "unknown" ? ""","position":"1.9" """ : "")}}}""",
        position);

    public static HttpResponseMessage Redirect(string to) => new(HttpStatusCode.TemporaryRedirect) { Headers = { Location = new(to) } };

    /// <summary>As a process that was stopped: it takes the request, and says nothing.</summary>
    public static Task<HttpResponseMessage> NeverRespond() => new TaskCompletionSource<HttpResponseMessage>().Task;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri!.AbsolutePath.StartsWith("/swagger", StringComparison.Ordinal))
        {
            var servers = string.Join(',', AdvertisedNodes.Select(url => $$"""{ "url": "{{url}}" }"""));
            return request.RequestUri.AbsolutePath.EndsWith("servers.json", StringComparison.Ordinal)
                ? Answer(HttpStatusCode.OK, $$"""{ "openapi": "3.0.4", "servers": [{{servers}}], "externalDocs": { "url": "http://docs" } }""", cluster: Cluster)
                : Answer(HttpStatusCode.NotFound);
        }

        Assert.Equal("rr_key", request.Headers.GetValues("X-Api-Key").Single());
        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        var got = new RecordedRequest(
            Received.Count + 1,
            request.RequestUri.Host,
            request.Method.Method,
            Limit.Replace(request.RequestUri.PathAndQuery, ""),
            request.Headers.TryGetValues("Idempotency-Key", out var keys) ? keys.Single() : null,
            string.Join(' ', $"{request.Headers}{request.Content?.Headers}".ReplaceLineEndings("\n").Split('\n').Where(header => header.StartsWith("If-", StringComparison.Ordinal) || header.StartsWith("Content-Type", StringComparison.Ordinal))),
            body);
        _got.Enqueue(got);
        return await answer(got).WaitAsync(cancellationToken);
    }
}
