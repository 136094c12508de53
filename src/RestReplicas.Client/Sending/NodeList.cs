namespace RestReplicas.Client.Sending;

/// <summary>Knows the nodes, and chooses which one to ask: the leader for writes, and for reads the same node until it fails.</summary>
internal sealed class NodeList
{
    private readonly Node[] _configured;
    private readonly object _lock = new();
    private volatile Node[] _nodes;
    private volatile Node _leader;
    private volatile Node _reader;

    /// <param name="addresses">Separated by commas.</param>
    /// <exception cref="ArgumentException">There is no address, or one is not an absolute URL.</exception>
    public NodeList(string addresses)
    {
        if (FindError(addresses) is { } error)
        {
            throw new ArgumentException(error, nameof(addresses));
        }

        _configured = [.. Split(addresses).Select(text => new Node(Normalize(text)!))];
        _nodes = _configured;
        _reader = _nodes[Random.Shared.Next(_nodes.Length)]; // spreads the reads of many clients
        _leader = _reader;
    }

    /// <summary>The last known leader; at first, a random node.</summary>
    public Node Leader => _leader;

    /// <summary>Returns why a text is not a list of addresses, or null.</summary>
    public static string? FindError(string addresses)
    {
        if (addresses.Contains('@', StringComparison.Ordinal))
        {
            return "A node's address takes no user and no password. Write it as http://n1:8081, and set ApiKey.";
        }

        var texts = Split(addresses);
        if (texts.Length == 0)
        {
            return "Name at least one node of the cluster: http://n1:8081.";
        }

        if (Array.Find(texts, text => Normalize(text) is null) is not { } wrong)
        {
            return null;
        }

        // The text may be a connection string in the wrong place, whose key must not reach a log.
        var end = wrong.IndexOfAny(['=', ';']);
        var shown = end < 0 ? wrong : $"{wrong[..(end + 1)]}…";
        return $"'{shown}' is not a node's address, such as http://n1:8081. Separate several addresses by commas.";
    }

    /// <summary>Returns the node to ask. Nodes that are backing off are chosen only if all are.</summary>
    public Node Choose(bool prefersLeader)
    {
        var preferred = prefersLeader ? _leader : _reader;
        if (preferred.Backoff == TimeSpan.Zero)
        {
            return preferred;
        }

        var next = _nodes.MinBy(node => (node.Backoff, Random.Shared.Next()))!;
        if (!prefersLeader)
        {
            _reader = next;
        }

        return next;
    }

    /// <summary>Records the leader. A new one has just been elected, so it is available, even if it did not answer before.</summary>
    public void SetLeader(Node node)
    {
        if (_leader != node)
        {
            node.BackOff(TimeSpan.Zero);
            _leader = node;
        }
    }

    /// <summary>Returns the leader, to which another node redirects a request; null if the redirect must not be followed.</summary>
    /// <param name="path">The request's path.</param>
    public Node? Find(Node from, Uri? location, string path)
    {
        if (!Uri.TryCreate(new Uri(from.Address), location, out var target) || !target.AbsolutePath.EndsWith(path, StringComparison.Ordinal)
            || !IsSafe(from, target))
        {
            return null;
        }

        var address = target.GetLeftPart(UriPartial.Authority) + target.AbsolutePath[..^path.Length];
        lock (_lock)
        {
            var known = Array.Find(_nodes, node => node.Address == address);
            if (known is null)
            {
                known = new Node(address);
                _nodes = [.. _nodes, known];
            }

            SetLeader(known);
            return known;
        }
    }

    /// <summary>Updates the known nodes to those that a node lists, the configured ones and the leader.</summary>
    public void Learn(Node from, IEnumerable<string> addresses)
    {
        var named = addresses.Select(Normalize).OfType<string>().Where(address => IsSafe(from, new(address))).ToHashSet();
        lock (_lock)
        {
            var known = _nodes.Where(node => _configured.Contains(node) || node == _leader || named.Contains(node.Address)).ToList();
            _nodes = [.. known, .. named.Except(known.Select(node => node.Address)).Select(address => new Node(address))];
        }
    }

    /// <summary>
    /// A node with an https address must not lead to an http address: the API key and documents would be sent unencrypted.
    /// </summary>
    private static bool IsSafe(Node from, Uri to) =>
        to.Scheme == Uri.UriSchemeHttps || (to.Scheme == Uri.UriSchemeHttp && from.Address.StartsWith("http:", StringComparison.Ordinal));

    private static string[] Split(string addresses) =>
        addresses.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static string? Normalize(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address))
        {
            return null;
        }

        var isHttp = address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps;
        return isHttp ? address.GetLeftPart(UriPartial.Path).TrimEnd('/') : null;
    }
}
