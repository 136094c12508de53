using System.Net.Http.Json;
using RestReplicas.Api.Cluster;
using RestReplicas.Common;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Connections;

/// <summary>The routes under <c>/cluster</c>, at whichever of the nodes answer.</summary>
/// <param name="folder">The cluster's folder; null if the command runs elsewhere.</param>
internal sealed class ClusterApi(IReadOnlyList<Uri> urls, ClusterCredentials credentials, ClusterFolder? folder = null) : IDisposable
{
    public const string RevocationsPath = "cluster/revocations";

    /// <summary>The number of characters that are shown of a balancer's or a proxy's own error.</summary>
    private const int MaxForeignText = 300;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time limit of a change, which is longer than any that a node applies by default.</summary>
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(70);

    private readonly HttpClient _http = credentials.CreateClient(ChangeTimeout);

    public ClusterFolder? Folder => folder;

    public ClusterCredentials Credentials => credentials;

    public Task<NodeReply[]> AskAll(CancellationToken stop) => Task.WhenAll(urls.Select(url => Ask(url, stop)));

    /// <summary>Returns the first reply of a ready node, or else of any node. A machine that is off delays nothing.</summary>
    /// <exception cref="UserErrorException">No node answers.</exception>
    public async Task<NodeReply> AskAny(CancellationToken stop)
    {
        var replies = new List<NodeReply>();
        await foreach (var asked in Task.WhenEach(urls.Select(url => Ask(url, stop))))
        {
            var reply = await asked;
            if (reply.State is { Own.IsReady: true })
            {
                return reply;
            }

            replies.Add(reply);
        }

        return replies.Find(reply => reply.State is not null)
            ?? throw new UserErrorException(string.Join('\n', replies.Select(reply => reply.Error).Order()));
    }

    public async Task<ClusterBody> Read(CancellationToken stop) => await PreferLeader((await AskAny(stop)).State!, stop);

    /// <summary>Returns the leader's view if it answers, because only the leader knows all learners.</summary>
    public async Task<ClusterBody> PreferLeader(ClusterBody state, CancellationToken stop)
    {
        if (state.LeaderUri is not { } url || state.Leader == state.Node)
        {
            return state;
        }

        var reply = await Ask(url, stop);
        return reply.State is { } ofLeader && !reply.IsOfOtherCluster(state.Cluster) ? ofLeader : state;
    }

    /// <summary>
    /// Returns a node's public URL, or a given address at which that node answers if its public URL does not. A host cannot resolve the
    /// names of its containers.
    /// </summary>
    /// <exception cref="UserErrorException">Only a node of another cluster is found.</exception>
    public async Task<Uri> Locate(ClusterNode node, CancellationToken stop)
    {
        var url = node.PublicUri!;
        if (!node.Reachable || urls.Contains(url))
        {
            return url;
        }

        var atOwnUrl = await Ask(url, stop);
        if ((IsOfNode(atOwnUrl) ? atOwnUrl : Array.Find(await AskAll(stop), IsOfNode)) is { } found)
        {
            return found.Url;
        }

        return atOwnUrl.IsOfOtherCluster(node.Cluster)
            ? throw new UserErrorException(
                $"On this machine, {node.PublicUrl} belongs to another cluster. Add the address at which you reach {node.Name} to --nodes.")
            : url;

        bool IsOfNode(NodeReply reply) => reply.State?.Node == node.Name && !reply.IsOfOtherCluster(node.Cluster);
    }

    /// <summary>Asks the leader for a change. Returns why it was not made; null if it was.</summary>
    /// <exception cref="UserErrorException">The key is refused, or the outcome is unknown.</exception>
    public async Task<ChangeRefusal?> Change(ClusterBody state, HttpMethod method, string path, CancellationToken stop) =>
        (await Send(state, method, path, body: null, stop)).Refusal;

    /// <summary>Like <see cref="Change"/>, with a body in JSON. Also returns the body of a successful response.</summary>
    public async Task<(ChangeRefusal? Refusal, string Body)> Send(
        ClusterBody state, HttpMethod method, string path, object? body, CancellationToken stop)
    {
        const string Unknown = "The change may have been made: 'restreplicas cluster status' shows it.";
        if (state.LeaderUri is not { } leader)
        {
            return (new ChangeRefusal(Status: null, "The cluster has no leader. 'restreplicas cluster status' says why."), "");
        }

        // Fall back on any node that responds: the leader's own address may be out of reach, as behind a load balancer.
        var url = state.Node == state.Leader && urls.Contains(leader) ? leader : (await AskAny(stop)).Url;
        try
        {
            using var response = await SendFollowingRedirect(method, new Uri(url, path), body, stop);
            var refusal = response.StatusCode switch
            {
                HttpStatusCode.OK => null,
                HttpStatusCode.TemporaryRedirect => new ChangeRefusal(response.StatusCode, "The leader is changing."),
                HttpStatusCode.Conflict or HttpStatusCode.ServiceUnavailable => await ReadRefusal(response, stop),
                < HttpStatusCode.InternalServerError => throw new UserErrorException(await Explain(url, response, stop)),
                _ => throw new UserErrorException($"{await ReadDetail(response, stop)} {Unknown}"),
            };
            return (refusal, refusal is null ? await response.Content.ReadAsStringAsync(stop) : "");
        }
        catch (Exception e) when (IsNetworkFailure(e, stop))
        {
            throw new UserErrorException($"{state.LeaderObstacle ?? ClusterCredentials.Explain(url, e, ChangeTimeout)} {Unknown}");
        }
    }

    /// <summary>Asks one node to compact its database, and waits while it makes progress. Returns as <see cref="Send"/>.</summary>
    public async Task<(ChangeRefusal? Refusal, string Body)> Compact(ClusterNode node, bool mayPause, CancellationToken stop)
    {
        var url = await Locate(node, stop);
        var target = new Uri(url, $"cluster/compact/{node.Name}{(mayPause ? "?pause=true" : "")}");
        using var http = credentials.CreateClient(Timeout.InfiniteTimeSpan);
        var watch = new CopyWatch(http, url, CopyPurposes.Compaction);
        try
        {
            using var response = await watch.Run(limit => http.PostAsync(target, content: null, limit), stop);
            return response.StatusCode switch
            {
                HttpStatusCode.OK => (null, await response.Content.ReadAsStringAsync(stop)),
                HttpStatusCode.Conflict => (await ReadRefusal(response, stop), ""),
                _ => throw new UserErrorException(await Explain(url, response, stop)),
            };
        }
        catch (Exception e) when (IsNetworkFailure(e, stop))
        {
            var advice = WasNotSent(e)
                ? $"If this machine reaches {node.Name} at another address, add that address to --nodes."
                : "No data is lost. 'restreplicas cluster status' shows whether the node is still compacting.";
            throw new UserErrorException($"{ClusterCredentials.Explain(url, e, watch.StallLimit)} {advice}");
        }
    }

    /// <summary>Returns the keys that one node refuses; null if it does not answer.</summary>
    public async Task<NodeRevocations?> ReadRevocations(Uri url, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(StatusTimeout);
        try
        {
            var revocations = await _http.GetFromJsonAsync<NodeRevocations>(new Uri(url, RevocationsPath), limit.Token);
            return revocations is { Stored: not null, Local: not null } ? revocations : null;
        }
        catch (Exception e) when (e is JsonException || IsNetworkFailure(e, stop))
        {
            return null;
        }
    }

    public void Dispose() => _http.Dispose();

    private static bool IsNetworkFailure(Exception e, CancellationToken stop) =>
        e is HttpRequestException or IOException || (e is OperationCanceledException && !stop.IsCancellationRequested);

    private static bool WasNotSent(Exception e) =>
        e is HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError };

    private static async Task<string> ReadDetail(HttpResponseMessage response, CancellationToken stop) =>
        (await ReadRefusal(response, stop)).Detail;

    private static async Task<ChangeRefusal> ReadRefusal(HttpResponseMessage response, CancellationToken stop)
    {
        var problem = IsProblem(response) ? await response.Content.ReadFromJsonAsync<JsonObject>(stop) : null;
        var detail = problem?["detail"]?.ToString() ?? await ReadForeignError(response, stop);
        return new ChangeRefusal(response.StatusCode, detail, problem?["parameter"]?.ToString());
    }

    private static bool IsProblem(HttpResponseMessage response) =>
        response.Content.Headers.ContentType?.MediaType == "application/problem+json";

    /// <summary>Describes an error that no node has written. A balancer's plain text is shown, but not a page of HTML.</summary>
    private static async Task<string> ReadForeignError(HttpResponseMessage response, CancellationToken stop)
    {
        var isPlain = response.Content.Headers.ContentType?.MediaType == "text/plain";
        var text = isPlain ? Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(stop)).Trim() : "";
        var shown = Printable.Of(text.Length > MaxForeignText ? $"{text[..MaxForeignText]}…" : text);
        return $"The response has the status {(int)response.StatusCode}. {shown}".TrimEnd();
    }

    private async Task<string> Explain(Uri url, HttpResponseMessage response, CancellationToken stop)
    {
        var address = url.GetLeftPart(UriPartial.Authority);
        return response.StatusCode switch
        {
            HttpStatusCode.Unauthorized when credentials.Key is null => $"{address} needs an API key: name its file with --key-file.",
            HttpStatusCode.Unauthorized => $"{address} does not know the key in {credentials.KeySource}, or that key is revoked. "
                + "To get back in, add a new key to the nodes' files with 'key create'.",
            HttpStatusCode.Forbidden when credentials.Key is not null && IsProblem(response) =>
                $"{address} refuses the key in {credentials.KeySource}: {await ReadDetail(response, stop)}",
            _ => $"{address} refuses the request: {await ReadDetail(response, stop)}",
        };
    }

    private async Task<HttpResponseMessage> SendFollowingRedirect(HttpMethod method, Uri url, object? body, CancellationToken stop)
    {
        using var request = RequestTo(url);
        var response = await _http.SendAsync(request, stop);
        if (response is not { StatusCode: HttpStatusCode.TemporaryRedirect, Headers.Location: { } location })
        {
            return response;
        }

        response.Dispose();
        using var redirected = RequestTo(new Uri(url, location));
        try
        {
            return await _http.SendAsync(redirected, stop);
        }
        catch (HttpRequestException e) when (WasNotSent(e))
        {
            throw new UserErrorException($"{RedirectWatch.Explain(url, redirected.RequestUri!, e)} Nothing was changed.");
        }

        HttpRequestMessage RequestTo(Uri target) => new(method, target) { Content = body is null ? null : JsonContent.Create(body) };
    }

    private async Task<NodeReply> Ask(Uri url, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(StatusTimeout);
        try
        {
            using var response = await _http.GetAsync(new Uri(url, "cluster"), limit.Token);
            if (!response.IsSuccessStatusCode)
            {
                return new NodeReply(url) { Error = await Explain(url, response, stop) };
            }

            if (ClusterBody.Read(await response.Content.ReadFromJsonAsync<JsonNode>(stop)) is not { } state)
            {
                throw new JsonException();
            }

            if (state.Cluster is not null)
            {
                folder?.RecordStarted();
            }

            return new NodeReply(url) { State = state };
        }
        catch (JsonException)
        {
            return new NodeReply(url) { Error = $"{url} answers, but not as a RestReplicas node does." };
        }
        catch (Exception e) when (IsNetworkFailure(e, stop))
        {
            var isDown = e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            return new NodeReply(url) { Error = ClusterCredentials.Explain(url, e, StatusTimeout), IsDown = isDown };
        }
    }
}

/// <summary>A node's view of the cluster, or the reason why there is none.</summary>
internal sealed record NodeReply(Uri Url)
{
    public ClusterBody? State { get; init; }

    public string? Error { get; init; }

    /// <summary>Whether nothing listens at the address.</summary>
    public bool IsDown { get; init; }

    /// <summary>Beyond a forwarded port, the public URLs of a cluster may be those of another cluster on this machine.</summary>
    /// <param name="cluster">The id of the expected cluster; null if it is unknown.</param>
    public bool IsOfOtherCluster(string? cluster) => cluster is not null && State?.Cluster is { } own && own != cluster;
}

/// <summary>The reason why a change was not made.</summary>
/// <param name="Status">The response's status; null if no request was sent.</param>
/// <param name="Parameter">The part of the request that caused the refusal, if the response names one.</param>
internal sealed record ChangeRefusal(HttpStatusCode? Status, string Detail, string? Parameter = null);
