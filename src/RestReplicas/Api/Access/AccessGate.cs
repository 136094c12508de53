using Microsoft.Extensions.Primitives;
using RestReplicas.Api.Errors;
using RestReplicas.Common;
using RestReplicas.Replication;

namespace RestReplicas.Api.Access;

/// <summary>
/// Refuses requests that other sites make a user's browser send: from pages of foreign origins, and with foreign host names
/// that resolve to this address (DNS rebinding). It is not authentication, because programs can send any header.
/// </summary>
public sealed class AccessGate(AccessOptions access, NodeOptions options, INodeView node, IConfiguration settings, AccessLog log)
    : PollingService(TimeSpan.FromSeconds(1))
{
    private readonly List<OriginPattern> _origins = [.. access.Origins.Select(OriginPattern.Parse).OfType<OriginPattern>()];

    /// <summary>
    /// The allowed hosts, in Punycode as in requests. The host of the public URL is always allowed, because redirects use it.
    /// </summary>
    private readonly List<StringSegment> _hosts =
        [.. access.Hosts.Append(new Uri(options.PublicUrl).Host).Select(host => new StringSegment(new HostString(host).ToUriComponent()))];

    /// <summary>
    /// The origins of all nodes seen since the start, by public URL. None is removed: pages stay open after a node has stopped.
    /// </summary>
    private readonly ConcurrentDictionary<string, WebOrigin?> _nodes = new();

    private readonly string _hostVariable = FindUnusedVariable(settings, nameof(AccessOptions.Hosts));
    private readonly string _originVariable = FindUnusedVariable(settings, nameof(AccessOptions.Origins));

    /// <summary>Returns the reason to refuse the request; null if it is allowed.</summary>
    public Problem? Check(HttpRequest request)
    {
        if (request.Path.StartsWithSegments("/health"))
        {
            return null; // load balancers use their own host names
        }

        var host = request.Headers.Host.ToString();
        if (!IsAllowedHost(host))
        {
            return Problems.ForeignHost(host, options.PublicUrl, _hostVariable);
        }

        if (!PageRequests.NeedsOriginCheck(request, access) || !IsForeign(request))
        {
            return null;
        }

        var refusal = Problems.ForeignPage(request.Headers.Origin, options.PublicUrl, _originVariable);
        log.RefusedPage(refusal.Detail);
        return refusal;
    }

    /// <summary>Whether the origin is in the settings, or a node's. Without keys, pages from the user's machine count, too.</summary>
    public bool Knows(string? origin)
    {
        if (WebOrigin.Parse(origin) is not { } page)
        {
            return false;
        }

        var isLocal = !access.NeedsKey && page.Scheme is "http" or "https" && HostKinds.IsLoopback(page.Host);
        return isLocal || _origins.Exists(pattern => pattern.Matches(page)) || FindNodes().Contains(page);
    }

    protected internal override Task Poll(CancellationToken stopping) => Task.FromResult(FindNodes());

    /// <summary>Returns the environment variable that adds an entry to a list, and replaces none.</summary>
    private static string FindUnusedVariable(IConfiguration settings, string list)
    {
        var unused = Enumerable.InfiniteSequence(0, 1).First(number => settings[$"Access:{list}:{number}"] is null);
        return $"Access__{list}__{unused}";
    }

    private ICollection<WebOrigin?> FindNodes()
    {
        var status = node.Status;
        var followers = status.View.Followers.Select(follower => follower.Address); // only the leader has a list of followers
        foreach (var address in followers.Append(status.View.LeaderAddress).Append(status.Address))
        {
            if (address is not null)
            {
                _nodes.GetOrAdd(address.PublicUrl, WebOrigin.Parse);
            }
        }

        return _nodes.Values;
    }

    /// <summary>Requests without a host are allowed: only HTTP/1.0 permits them, which no browser uses.</summary>
    private bool IsAllowedHost(string host)
    {
        if (!access.LimitsHosts || host.Length == 0 || HostString.MatchesAny(host, _hosts))
        {
            return true;
        }

        var name = new HostString(host).Host;
        return !access.NeedsKey && (!HostKinds.MayBeForeign(name) || IsOfNode(name));
    }

    private bool IsOfNode(string host) => FindNodes().Any(origin => host.Equals(origin?.Host, StringComparison.OrdinalIgnoreCase));

    private bool IsForeign(HttpRequest request)
    {
        if (request.Headers.Origin.Count > 0)
        {
            return !PageRequests.IsOwn(request) && !Knows(request.Headers.Origin);
        }

        var isCrossSite = request.Headers[PageRequests.Site] == "cross-site";
        return isCrossSite && (PageRequests.IsAdministrative(request) || !PageRequests.IsFollowedLink(request));
    }
}
