using System.Net.Http.Json;
using RestReplicas.Api.Cluster;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Asks a node's address for its status, and finds out whether this machine's service has answered.</summary>
/// <param name="readInvocation">Returns the id that systemd has given to the service's present start.</param>
internal sealed class ServiceProbe(NodeFolder node, Func<string> readInvocation) : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private readonly Uri _url = new(node.Settings.Node.PublicUrl);
    private readonly HttpClient _http = ClusterCredentials.Of(node).CreateClient(Limit);

    /// <summary>The reply has a state only if it comes from the service.</summary>
    public async Task<(NodeReply Reply, bool IsFromOtherProcess)> Ask(CancellationToken stop)
    {
        var before = readInvocation();
        if (await Read(stop) is not { } status)
        {
            return (await ExplainFailure(stop), false);
        }

        // The service may have restarted during the request.
        var invocation = status["invocation"]?.ToString();
        if (invocation != before && invocation != readInvocation())
        {
            return (new NodeReply(_url), true);
        }

        return (new NodeReply(_url) { State = ClusterBody.Read(status) }, false);
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonObject?> Read(CancellationToken stop)
    {
        try
        {
            return await _http.GetFromJsonAsync<JsonObject>(new Uri(_url, "cluster"), stop);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    private async Task<NodeReply> ExplainFailure(CancellationToken stop)
    {
        using var api = new ClusterApi([_url], ClusterCredentials.Of(node));
        var reply = (await api.AskAll(stop))[0];
        return reply.State is null ? reply : new NodeReply(_url) { IsDown = true };
    }
}
