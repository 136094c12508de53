namespace RestReplicas.Common;

/// <summary>The proxy that <c>http_proxy</c>, <c>https_proxy</c> or the system names for requests to other services.</summary>
internal static class OutboundProxy
{
    /// <summary>Returns the advice for a failed request, beginning with a space; empty if the request did not go through a proxy.</summary>
    public static string Advise(Uri target)
    {
        var settings = HttpClient.DefaultProxy;
        if (settings.IsBypassed(target) || settings.GetProxy(target) is not { } proxy)
        {
            return "";
        }

        // The authority has no user name and no password.
        return $" The request went through the proxy {proxy.Scheme}://{proxy.Authority}, which may be the cause. "
            + $"To bypass it, add {target.Host} to the environment variable no_proxy.";
    }

    /// <summary>Describes a tunnel that the proxy has refused; null for other errors.</summary>
    /// <remarks>.NET's own message may contain the password.</remarks>
    public static string? DescribeRefusal(Exception error) =>
        error is HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError, StatusCode: var status }
            ? $"a proxy refuses the connection{(status is null ? "" : $" with {(int)status}")}"
            : null;
}
