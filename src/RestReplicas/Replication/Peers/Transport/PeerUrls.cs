namespace RestReplicas.Replication.Peers.Transport;

/// <summary>
/// The URLs at which one peer may listen. A URL that the peer has reported is the only one. Until there is a report, the hints and the
/// configured URL take turns whenever a request fails. Can be used from any thread.
/// </summary>
/// <param name="configured">The peer's URL in <c>Cluster:Voters</c>; null if that setting does not name the peer.</param>
internal sealed class PeerUrls(Uri? configured)
{
    private const int MaxCandidates = 4;

    private readonly Lock _lock = new();
    private volatile Uri[] _candidates = configured is null ? [] : [configured];

    public Uri? Configured { get; } = configured;

    /// <summary>The URL that the peer has last reported since this node's start; null if there is none.</summary>
    public Uri? Reported { get; private set; }

    /// <summary>The most credible URL: the reported one, or else the first hint, or else the configured one.</summary>
    public Uri? Best { get; private set; } = configured;

    /// <summary>The URLs in the order in which they are tried.</summary>
    public IReadOnlyList<Uri> Candidates => _candidates;

    /// <summary>The URL of the next request; null if none is known.</summary>
    public Uri? Current => _candidates is [var first, ..] ? first : null;

    public void SetReported(Uri url)
    {
        lock (_lock)
        {
            Reported = url;
            Best = url;
            _candidates = [url];
        }
    }

    /// <summary>Adds the URL that this node knew before its restart. It is newer than the settings, so it is tried first.</summary>
    public void AddStored(Uri url)
    {
        lock (_lock)
        {
            Best = url;
            _candidates = [.. _candidates.Prepend(url).Distinct()];
        }
    }

    /// <summary>Adds a URL that another node knows. Its age is unknown, so it is tried last.</summary>
    public bool TryAddHint(Uri url)
    {
        lock (_lock)
        {
            if (Reported is not null || _candidates.Contains(url) || _candidates.Length >= MaxCandidates)
            {
                return false;
            }

            if (Best == Configured)
            {
                Best = url;
            }

            _candidates = [.. _candidates, url];
            return true;
        }
    }

    /// <summary>Drops a URL that another node has taken over, unless it is the last. That node would follow the peer's messages.</summary>
    public void RecordOtherNode(Uri url)
    {
        lock (_lock)
        {
            if (_candidates.Length > 1)
            {
                _candidates = [.. _candidates.Except([url])];
                Best = Best == url ? Current : Best;
            }
        }
    }

    /// <summary>Moves on to the next candidate, unless another failure at the same URL has done that.</summary>
    public void RecordFailure(Uri url)
    {
        lock (_lock)
        {
            if (url == Current)
            {
                _candidates = [.. _candidates[1..], url];
            }
        }
    }
}
