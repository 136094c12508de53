using RestReplicas.Api.Http.Headers;
using RestReplicas.Common;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Finds the leaders of neighbouring clusters, by asking any of their nodes. Nodes of all releases name themselves and their leader in the
/// headers of responses below <c>/v1</c>. The request is OPTIONS, because that needs no key.
/// </summary>
public sealed class NeighbourClusters(ClusterOptions cluster, NodeCredentials credentials) : IDisposable
{
    private readonly HttpClient _http = new(new ConnectErrorHandler(new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ConnectCallback = HostNames.Connect,
        SslOptions = new() { RemoteCertificateValidationCallback = credentials.AcceptsNeighbour },
    }))
    {
        Timeout = TimeSpan.FromSeconds(2),
    };

    private volatile NeighbourCluster[] _known =
        [.. cluster.Neighbours.OrderBy(n => n.Key, StringComparer.Ordinal).Select(n => new NeighbourCluster(n.Key, n.Value.TrimEnd('/')))];

    /// <summary>The neighbouring clusters in the order of their names, with the leaders that <see cref="Update"/> last found.</summary>
    public IReadOnlyList<NeighbourCluster> Known => _known;

    public async Task Update(CancellationToken stopping) => _known = await Task.WhenAll(_known.Select(one => FindLeader(one, stopping)));

    public void Dispose() => _http.Dispose();

    private async Task<NeighbourCluster> FindLeader(NeighbourCluster cluster, CancellationToken stopping)
    {
        // The neighbour's node on this machine may be down. Then ask the last known leader of that cluster who leads now.
        foreach (var url in new[] { cluster.Url, cluster.LastLeaderUrl }.OfType<string>())
        {
            var answer = await Ask(url, stopping);
            if (answer is { Leads: false, LeaderUrl: { } elsewhere })
            {
                answer = await Ask(elsewhere, stopping);
            }

            if (answer is { Leads: true, Node: var leader, LeaderUrl: var leaderUrl })
            {
                return cluster with { Leader = leader, LeaderUrl = leaderUrl, LastLeaderUrl = leaderUrl };
            }
        }

        return cluster with { Leader = null, LeaderUrl = null };
    }

    /// <summary>Asks the node at this URL who leads. Returns null if no node answers there.</summary>
    private async Task<(bool Leads, string Node, string? LeaderUrl)?> Ask(string url, CancellationToken stopping)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Options, new Uri(new Uri(url), "/v1"));
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stopping);
            return Header(ReplicaHeaders.NodeName) is { } node
                ? (Header(ReplicaHeaders.Role) == "leader", node, AddressIn(Header(ReplicaHeaders.Leader)))
                : null;

            string? Header(string name) => answer.Headers.TryGetValues(name, out var values) ? values.First() : null;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the URL in a header; null if it is not an HTTP URL, because others can be neither asked nor shown as links.
    /// </summary>
    private static string? AddressIn(string? header) =>
        Uri.TryCreate(header, UriKind.Absolute, out var url) && (url.Scheme == Uri.UriSchemeHttp || url.Scheme == Uri.UriSchemeHttps)
            ? header
            : null;
}

/// <summary>Another cluster on these machines (<c>Cluster:Neighbours</c>).</summary>
/// <param name="Name">The neighbour's <c>Cluster:Name</c>.</param>
/// <param name="Url">The URL of the neighbour's node on this machine.</param>
/// <param name="Leader">The name of the neighbour's leader; null if none is known. Nodes on one machine have the same name.</param>
/// <param name="LeaderUrl">The public URL of the neighbour's leader; null if none is known.</param>
public sealed record NeighbourCluster(string Name, string Url, string? Leader = null, string? LeaderUrl = null)
{
    /// <summary>The address at which the leader was last found.</summary>
    internal string? LastLeaderUrl { get; init; }
}
