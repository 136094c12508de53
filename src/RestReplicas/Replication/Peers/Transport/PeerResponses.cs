namespace RestReplicas.Replication.Peers.Transport;

/// <summary>Tells the responses of a peer port from those of a public port, a proxy or another program at a peer's URL.</summary>
internal static class PeerResponses
{
    /// <summary>
    /// The peer port of every release refuses a secret with a bare 401. Public ports and proxies add a challenge or a body to theirs.
    /// </summary>
    public static bool RefusesSecret(HttpResponseMessage response) =>
        response.StatusCode == HttpStatusCode.Unauthorized
        && !response.Headers.Contains("WWW-Authenticate")
        && response.Content.Headers.ContentLength is null or 0;

    /// <summary>
    /// Whether no peer port responds so to a request for its status. A server error may come from a proxy in front of a stopped node.
    /// </summary>
    public static bool IsFromOtherPort(HttpResponseMessage response) =>
        !response.IsSuccessStatusCode && response.StatusCode < HttpStatusCode.InternalServerError && !RefusesSecret(response);
}

/// <summary>A request was refused with a 401 that does not come from a peer port.</summary>
internal sealed class NotPeerPortException() : HttpRequestException("the address is not a peer port", null, HttpStatusCode.Unauthorized);
