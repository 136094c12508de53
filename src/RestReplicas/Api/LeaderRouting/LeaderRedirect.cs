namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// A follower takes no writes, and redirects their clients to the leader. <see cref="RedirectPolicy"/> has the exceptions.
/// </summary>
public static class LeaderRedirect
{
    /// <summary>Redirects with 307, which preserves method and body. It is not cached, because leaders change.</summary>
    public static Task Send(HttpResponse response, string url)
    {
        response.StatusCode = StatusCodes.Status307TemporaryRedirect;
        response.Headers.Location = url;
        response.Headers.CacheControl = "no-store";
        response.ContentType = "text/plain; charset=utf-8";
        var explanation = Encoding.UTF8.GetBytes(Explain(url));
        response.ContentLength = explanation.Length;
        return response.Body.WriteAsync(explanation, CancellationToken.None).AsTask();
    }

    /// <summary>A text for people whose client does not follow the redirect: without it, they would take it for success.</summary>
    public static string Explain(string url) =>
        $"Nothing happened yet: this node does not lead. Repeat the request at {url}\n"
        + "Clients that follow redirects do this automatically: curl -L. "
        + "For other clients, set Writes:OnFollower to Forward on all nodes.\n";
}
