namespace RestReplicas.Configuration.Loading;

/// <summary>Checks the rules that no attribute of a setting can express. Most compare several settings.</summary>
public static class SettingsValidator
{
    /// <summary>Returns a sentence for each broken rule. It begins with a setting's key.</summary>
    public static IEnumerable<string> Check(Settings settings) =>
        Broken(
        [
            .. AddressRules(settings),
            .. NeighbourRules(settings),
            .. CredentialRules(settings),
            .. TimeRules(settings),
            .. SizeRules(settings),
            .. BackupRules(settings.Backups),
            .. TraceRules(settings.Traces),
        ]).Concat(Check(settings.Access));

    internal static IEnumerable<string> Check(AccessOptions access) => Broken(
    [
        .. access.Hosts.Select((host, i) => (
            !IsHost(host),
            $"Access:Hosts:{i} must be a host name or address without port: localhost, *.example.com, [::1].")),
        .. access.Origins.Select((origin, i) => (
            OriginPattern.Parse(origin) is null,
            $"Access:Origins:{i} must be the scheme, host and port of web pages, without path: "
                + "https://shop.example.com, or http://localhost:* for any port.")),
        .. access.Proxies.Select((proxy, i) => (
            AccessOptions.ReadNetwork(proxy) is null,
            $"Access:Proxies:{i} must be an address or a network: 10.0.0.5, 10.1.0.0/16, fd00::/8.")),
        .. KeyOptions.FindErrors(access.Keys).Select(error => (true, $"Access:Keys:{error}")),
        .. KeyOptions.FindWithoutCollections(access.Keys).Select(error => (true, $"Access:Keys:{error}")),
    ]);

    private static IEnumerable<string> Broken(IEnumerable<(bool IsBroken, string Sentence)> rules) =>
        rules.Where(rule => rule.IsBroken).Select(rule => rule.Sentence);

    private static IEnumerable<(bool IsBroken, string Sentence)> AddressRules(Settings settings)
    {
        var node = settings.Node;
        var voters = settings.Cluster.Voters;
        var (publicKey, forClients) = node.PublicListener;
        var (peerKey, forPeers) = node.PeerListener;
        return
        [
            (!IsAddress(node.PublicUrl, "http", "https"),
                "Node:PublicUrl must be a URL without path, as clients reach this node: http://127.0.0.1:8081."),
            (!IsAddress(node.PeerUrl, "http", "https"),
                "Node:PeerUrl must be a URL without path, as the other nodes reach this one: http://127.0.0.1:9081."),
            .. voters.Select(voter => (
                !NodeName.IsValid(voter.Key),
                $"Cluster:Voters:{voter.Key} is not a node's name: a letter or digit, then letters, digits, '_', '-' or '.'.")),
            .. voters.Select(voter => (
                !IsAddress(voter.Value, "http", "https"),
                $"Cluster:Voters:{voter.Key} must be the URL of that node's peer listener, without path.")),
            .. NamesWithSameUrl(voters).Select(names => (true, $"Cluster:Voters names {names} at the same URL.")),
            (forClients.Count == 0,
                $"{publicKey} must be an http or https address to listen on, or several separated by ';': http://127.0.0.1:8081."),
            (forPeers.Count == 0,
                $"{peerKey} must be an http or https address to listen on, or several separated by ';': http://127.0.0.1:9081."),
            (forPeers.Any(peers => forClients.Any(clients => ListenAddress.Overlap(clients, peers))),
                $"{peerKey} must not be the address for clients ({publicKey})."),
            .. FindTwice(publicKey, forClients),
            .. FindTwice(peerKey, forPeers),
            (!settings.Cluster.HasSecret && (settings.Access.NeedsKey || !forPeers.All(address => address.IsLoopback)),
                "Cluster:Secret is required with API keys, and when the peer listener is not on loopback: without it, anybody who can "
                + "reach that listener could act as a node, and read all documents. Cluster:SecretFile reads it from a file."),
            (settings.Access is { NeedsKey: false, Anonymous: false } && !forClients.All(address => address.IsLoopback),
                $"Access:KeysFile is required when {publicKey} is not on loopback: without keys, anybody who can reach the node could "
                + "read and change everything. Make that file with 'key create NAME --scopes read,write,monitor,admin --file "
                + "keys.json', and give all nodes the same Cluster:Secret. "
                + "If anonymous access is what you mean, set Access:Anonymous to true instead."),
        ];

        static IEnumerable<(bool, string)> FindTwice(string key, IReadOnlyList<Uri> addresses) => addresses.Select((one, i) => (
            addresses.Skip(i + 1).Any(other => ListenAddress.Overlap(one, other)),
            $"{key} names port {one.Port} twice. A port serves either http or https."));
    }

    private static IEnumerable<(bool IsBroken, string Sentence)> NeighbourRules(Settings settings)
    {
        var neighbours = settings.Cluster.Neighbours;
        var clusters = neighbours.Append(new(settings.Cluster.Name, settings.Node.PublicUrl));
        return
        [
            .. neighbours.Select(neighbour => (
                !NodeName.IsValid(neighbour.Key),
                $"Cluster:Neighbours:{neighbour.Key} is not a cluster's name: a letter or digit, then letters, digits, '_', '-' or '.'.")),
            .. neighbours.Select(neighbour => (
                !IsAddress(neighbour.Value, "http", "https"),
                $"Cluster:Neighbours:{neighbour.Key} must be the public URL of that cluster's node on this machine, without path.")),
            (neighbours.ContainsKey(settings.Cluster.Name),
                $"Cluster:Neighbours names {settings.Cluster.Name}, which is this cluster itself (Cluster:Name). Leave it out."),
            .. NamesWithSameUrl(clusters).Select(names => (true, $"Cluster:Neighbours has {names} at the same URL.")),
        ];
    }

    /// <summary>Returns a text like <c>n1 and n2</c> for each URL that has several names.</summary>
    private static IEnumerable<string> NamesWithSameUrl(IEnumerable<KeyValuePair<string, string>> urls) => urls
        .GroupBy(url => url.Value.TrimEnd('/'), StringComparer.OrdinalIgnoreCase)
        .Where(same => same.Count() > 1)
        .Select(same => string.Join(" and ", same.Select(url => url.Key)));

    /// <summary>Returns the key of the first setting that makes peers use TLS; null if there is none.</summary>
    private static string? FindTlsBetweenPeers(Settings settings)
    {
        var (peerKey, forPeers) = settings.Node.PeerListener;
        if (forPeers.Any(ListenAddress.IsTls))
        {
            return peerKey;
        }

        if (IsAddress(settings.Node.PeerUrl, "https"))
        {
            return "Node:PeerUrl";
        }

        var name = settings.Cluster.Voters.FirstOrDefault(voter => IsAddress(voter.Value, "https")).Key;
        return name is null ? null : $"Cluster:Voters:{name}";
    }

    private static IEnumerable<(bool IsBroken, string Sentence)> CredentialRules(Settings settings)
    {
        var node = settings.Node;
        var cluster = settings.Cluster;
        var tls = settings.Tls;
        var (publicKey, forClients) = node.PublicListener;
        var forPeers = node.PeerListener.Addresses;
        var secure = FindTlsBetweenPeers(settings);
        var proxyAdvice = node.PublicListen is null
            ? " If a proxy in front of the node terminates TLS, set Node:PublicListen to the http address behind it."
            : "";
        return
        [
            (tls.Certificate is null && forClients.Any(ListenAddress.IsTls),
                $"Tls:Certificate is required, because {publicKey} is https: "
                + $"name the PEM file of the certificate, and that of its key in Tls:Key.{proxyAdvice}"),
            (secure is not null && tls.Authority is null,
                $"Tls:Authority is required, because {secure} is https: "
                + "name the PEM file of the authority that the certificates of all nodes come from."),
            (tls.Authority is not null && tls.PeerCertificate is null && tls.Certificate is null,
                "Tls:Certificate is required with Tls:Authority: nodes present their certificates to each other."),
            (forPeers.Count > 0 && node.PeerListen is not null && !forPeers.Any(address => IsAddress(node.PeerUrl, address.Scheme)),
                "Node:PeerUrl and Node:PeerListen must both name an http address, or both an https address: "
                + "peers connect to Node:PeerUrl, and this node listens on Node:PeerListen."),
            (!string.IsNullOrEmpty(cluster.Secret) && cluster.SecretFile is not null,
                "Cluster:Secret and Cluster:SecretFile are both set. Remove one of them."),
            (!string.IsNullOrEmpty(cluster.PreviousSecret) && cluster.PreviousSecretFile is not null,
                "Cluster:PreviousSecret and Cluster:PreviousSecretFile are both set. Remove one of them."),
        ];
    }

    private static IEnumerable<(bool IsBroken, string Sentence)> TimeRules(Settings settings)
    {
        var replication = settings.Replication;
        var lease = settings.Lease;
        var reads = settings.Reads;
        var writes = settings.Writes;
        return
        [
            (replication.Heartbeat * 3 >= replication.QuorumTimeout,
                "Replication:QuorumTimeout must be longer than three times Replication:Heartbeat, "
                + "or a leader steps down for one lost message."),
            (replication.QuorumTimeout >= replication.ElectionSilence,
                "Replication:ElectionSilence must be longer than Replication:QuorumTimeout, "
                + "or a new leader may be elected while the old one still serves."),
            (replication.ElectionSilence >= lease.Ttl,
                "Lease:Ttl must be longer than Replication:ElectionSilence, or the leases of healthy leaders expire."),
            (lease.RenewEvery * 3 > lease.Ttl, "Lease:RenewEvery must be at most a third of Lease:Ttl."),
            (lease.CallLimit > lease.RenewEvery, "Lease:CallLimit must not be longer than Lease:RenewEvery."),
            (lease.GiveUpAfter <= lease.CallLimit, "Lease:GiveUpAfter must be longer than Lease:CallLimit."),
            .. lease.Redis.Select(RedisSettings.FindError).Select((error, i) => (error is not null, $"Lease:Redis:{i} {error}")),
            (reads.TimeLimit > reads.LongestTimeLimit, "Reads:TimeLimit must not be longer than Reads:LongestTimeLimit."),
            (writes.TimeLimit > writes.LongestTimeLimit, "Writes:TimeLimit must not be longer than Writes:LongestTimeLimit."),
        ];
    }

    private static IEnumerable<(bool IsBroken, string Sentence)> SizeRules(Settings settings)
    {
        var documents = settings.Documents;
        var replication = settings.Replication;
        var storage = settings.Storage;
        var largest = Math.Max(documents.MaxBatchBytes, documents.MaxBytes);
        var key = documents.MaxBatchBytes > documents.MaxBytes ? "Documents:MaxBatchBytes" : "Documents:MaxBytes";
        return
        [
            (documents.PageSize > documents.MaxPageSize, "Documents:PageSize must not be larger than Documents:MaxPageSize."),
            (settings.Changes.PageSize > settings.Changes.MaxPageSize, "Changes:PageSize must not be larger than Changes:MaxPageSize."),
            (largest >= replication.WriteQueueBytes,
                $"Replication:WriteQueueBytes must be larger than {key}, or the largest writes are always refused."),
            (largest * 2L > settings.Writes.BodyBytes,
                $"Writes:BodyBytes must be at least twice {key}: "
                + "a compressed body is kept in memory together with its decompressed content."),
            ((long)largest + replication.BatchBytes >= replication.MessageBytes,
                $"Replication:MessageBytes must be larger than Replication:BatchBytes and {key} together, "
                + "or large writes never reach a follower."),
            (storage.MaxWalBytes <= storage.CheckpointBytes && storage.MaxWalBytes != StorageOptions.AutomaticMaxWalBytes,
                "Storage:MaxWalBytes must be above Storage:CheckpointBytes."),
            (storage.MaxDatabaseBytes > 0 && storage.Reserve > storage.MaxDatabaseBytes / 4,
                "Storage:Reserve must be at most a quarter of Storage:MaxDatabaseBytes."),
            (storage.LogBytes < storage.LogWindowBytes, "Storage:LogBytes must not be less than Storage:LogWindowBytes."),
        ];
    }

    private static IEnumerable<(bool IsBroken, string Sentence)> BackupRules(BackupOptions backups)
    {
        var isS3 = backups.To?.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal) == true;
        return
        [
            (backups is { GuardBootstrap: BootstrapGuardMode.True, To: null },
                "Backups:To is required, because Backups:GuardBootstrap is true."),
            (!isS3 && backups.To?.Contains("://", StringComparison.Ordinal) == true,
                "Backups:To must be a directory, or s3://bucket/prefix. The URL of an S3 server belongs in Backups:S3Endpoint."),
            (isS3 && backups.To!.Length == BackupOptions.S3Scheme.Length, "Backups:To must name a bucket: s3://bucket/prefix."),
            (isS3 && backups.To!.Split('/')[2].AsSpan().ContainsAny(':', '@'),
                "Backups:To takes no credentials and no port. Set Backups:S3AccessKey, Backups:S3SecretFile and Backups:S3Endpoint."),
            (isS3 && backups.S3AccessKey is null, "Backups:S3AccessKey is required, because Backups:To is s3://."),
            (isS3 && backups.S3SecretFile is null, "Backups:S3SecretFile is required, because Backups:To is s3://."),
            (backups.S3Endpoint is { } endpoint && !IsAddress(endpoint, "http", "https"),
                "Backups:S3Endpoint must be a URL without path: https://s3.example.org."),
        ];
    }

    private static IEnumerable<(bool IsBroken, string Sentence)> TraceRules(TracingOptions traces) =>
    [
        (traces.To is { } to && !IsCollector(to), "Traces:To must be the URL of a collector for OTLP over HTTP: http://127.0.0.1:4318."),
    ];

    private static bool IsCollector(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" };

    private static bool IsAddress(string text, params string[] schemes) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && schemes.Contains(url.Scheme)
        && url.PathAndQuery == "/" && url.UserInfo.Length == 0 && url.Fragment.Length == 0;

    /// <summary>
    /// Checks the syntax for <see cref="HostString.MatchesAny"/>: IPv6 in brackets, and <c>*</c> alone or for all subdomains.
    /// </summary>
    private static bool IsHost(string text)
    {
        var name = text.StartsWith("*.", StringComparison.Ordinal) ? text[2..] : text;
        return text == "*" || Uri.CheckHostName(name) switch
        {
            UriHostNameType.Dns => true,
            UriHostNameType.IPv4 => true,
            UriHostNameType.IPv6 => text.StartsWith('['),
            _ => false,
        };
    }
}
