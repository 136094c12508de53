using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Replication.Peers;

/// <summary>Keeps the URLs of the peers. <c>PeerAddresses</c> decides which ones to believe.</summary>
public sealed partial class PeerClient
{
    /// <summary>Raised after a new report or hint. Must not block.</summary>
    internal event Action? AddressLearned;

    /// <summary>The most credible URL of each peer, sorted by name.</summary>
    internal IEnumerable<PeerAddress> KnownAddresses => AddressesWhere(urls => urls.Best is not null);

    /// <summary>The <see cref="KnownAddresses"/> that <c>Cluster:Voters</c> does not have.</summary>
    internal IEnumerable<PeerAddress> LearnedAddresses => AddressesWhere(urls => urls.Best != urls.Configured);

    /// <summary>The URL of the next request to a peer; null if none is known.</summary>
    public Uri? UrlOf(NodeName name) => _peers.GetValueOrDefault(name)?.Url;

    /// <summary>All URLs at which a peer is tried.</summary>
    internal IReadOnlyList<Uri> UrlsOf(NodeName name) => _peers.GetValueOrDefault(name)?.Urls.Candidates ?? [];

    /// <summary>Sets the URL that a peer reported. The latest one counts, so all addresses may change at the same time.</summary>
    internal void SetReported(NodeName name, string peerUrl)
    {
        if (name == _self || _peers.GetValueOrDefault(name)?.Urls.Reported?.OriginalString == peerUrl)
        {
            return;
        }

        var link = LinkTo(name);
        if (ParseUsable(peerUrl) is { } url)
        {
            var hasMoved = url != link.Url;
            link.Urls.SetReported(url);
            if (hasMoved)
            {
                link.Stream.Reset();
            }

            AddressLearned?.Invoke();
        }
        else if (link.UnusableUrl != peerUrl)
        {
            // Keep the former URL: the peer still listens there, until all nodes can use the new one.
            link.UnusableUrl = peerUrl;
            _log.PeerNeedsTls(name, peerUrl, link.Url);
        }
    }

    /// <inheritdoc cref="PeerUrls.AddStored"/>
    internal void AddStored(PeerAddress address)
    {
        if (ParseUsable(address.Url) is { } url)
        {
            LinkTo(address.Name).Urls.AddStored(url);
        }
    }

    /// <inheritdoc cref="PeerUrls.TryAddHint"/>
    internal void AddHint(PeerAddress address)
    {
        if (address.Name != _self && ParseUsable(address.Url) is { } url && LinkTo(address.Name).Urls.TryAddHint(url))
        {
            AddressLearned?.Invoke();
        }
    }

    /// <summary>Forgets what this node has learned about all other peers, and their warnings. Configured URLs stay.</summary>
    internal void KeepOnly(IEnumerable<NodeName> members)
    {
        foreach (var link in _peers.Values.ExceptBy(members, link => link.Name))
        {
            if (link.Urls.Configured is not { } configured)
            {
                _peers.TryRemove(link.Name, out _);
            }
            else if (link.Urls.Best != configured)
            {
                _peers[link.Name] = new PeerLink(link.Name, configured, _options, _time, _log);
            }

            link.DropBatches();
            link.Stream.Reset();
            WarningChanged?.Invoke(link.BatchesTopic, null);
            WarningChanged?.Invoke(link.TlsTopic, null);
        }
    }

    private PeerLink LinkTo(NodeName name) =>
        _peers.GetValueOrDefault(name) ?? _peers.GetOrAdd(name, new PeerLink(name, configured: null, _options, _time, _log));

    /// <summary>Returns null if this node cannot connect to such a URL.</summary>
    private Uri? ParseUsable(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url))
        {
            return null;
        }

        return url.Scheme == Uri.UriSchemeHttp || (url.Scheme == Uri.UriSchemeHttps && _hasTls) ? url : null;
    }

    private IEnumerable<PeerAddress> AddressesWhere(Func<PeerUrls, bool> condition) => _peers.Values
        .Where(link => condition(link.Urls))
        .OrderBy(link => link.Name.Value, StringComparer.Ordinal)
        .Select(link => new PeerAddress(link.Name, link.Urls.Best!.OriginalString));
}
