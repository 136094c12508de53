using System.CommandLine;
using System.Security.Cryptography.X509Certificates;
using RestReplicas.Client;
using RestReplicas.Common.Credentials;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Operations.Connections;

/// <summary>The credentials with which commands connect to a cluster, and the certificate authorities that they trust.</summary>
/// <param name="Key">The API key; null if there is none.</param>
/// <param name="Authorities">The trusted certificate authorities; null for those of the system.</param>
internal sealed record ClusterCredentials(string? Key, X509Certificate2Collection? Authorities)
{
    private const string KeyVariable = "RESTREPLICAS_API_KEY";
    private const string AuthorityVariable = "RESTREPLICAS_AUTHORITY";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The time limit of a call, with its retries: longer than any failover.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Longer than the default, because commands send large requests and can wait.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(10);

    private static readonly Option<string?> KeyFile = new("--key-file")
    {
        Description = "A file with the API key; by default, RESTREPLICAS_API_KEY in the environment",
        HelpName = "FILE",
    };

    private static readonly Option<string?> AuthorityFile = new("--authority")
    {
        Description = $"A PEM file with the certificate authority of a cluster with private certificates; by default, {AuthorityVariable}",
        HelpName = "FILE",
    };

    /// <summary>The file or variable that the key is from, for messages.</summary>
    public string? KeySource { get; private init; }

    /// <summary>Adds the options for the key and the authority.</summary>
    public static void AddOptions(Command command)
    {
        command.Add(KeyFile);
        command.Add(AuthorityFile);
    }

    /// <summary>Takes the key and the authority from the options, or else from the environment, or else from the folder.</summary>
    /// <param name="defaultAuthority">The authority's file if nothing else names one.</param>
    /// <exception cref="UserErrorException">A file cannot be read.</exception>
    public static ClusterCredentials Of(ParseResult parsed, ClusterFolder? folder = null, string? defaultAuthority = null)
    {
        defaultAuthority = folder?.PathOf(FileNames.Authority) ?? defaultAuthority;
        var authorityFile = parsed.GetValue(AuthorityFile) ?? Variable(AuthorityVariable);
        var credentials = Trusting(string.IsNullOrEmpty(authorityFile) ? defaultAuthority : authorityFile);
        if (parsed.GetValue(KeyFile) is { } file)
        {
            return Path.Exists(file)
                ? credentials.WithKeyFile(file)
                : throw new UserErrorException(SecretText.ExplainMissing(KeyFile.Name, file));
        }

        if (Variable(KeyVariable) is { Length: > 0 } key)
        {
            return credentials.WithKey(key, KeyVariable);
        }

        return folder is null ? credentials : credentials.WithKeyFile(folder.PathOf(FileNames.AdminKey));
    }

    public static ClusterCredentials Of(NodeFolder node) =>
        Trusting(node.PathOf(FileNames.Authority)).WithKeyFile(node.PathOf(FileNames.MonitorKey));

    public ClusterCredentials WithKeyFile(string file) => WithKey(Read(file, File.ReadAllText).Trim(), file);

    /// <summary>Creates a client that sends the credentials and does not follow redirects.</summary>
    public HttpClient CreateClient(TimeSpan timeout, Uri? node = null)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = RefusedCertificateException.ThrowIfInvalid;
        if (Authorities is not null)
        {
            var policy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            policy.CustomTrustStore.AddRange(Authorities);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        var http = new HttpClient(new RedirectWatch(new ConnectErrorHandler(handler))) { Timeout = timeout, BaseAddress = node };
        Add("X-Api-Key", Key);
        Add("Authorization", Variable("RESTREPLICAS_AUTHORIZATION"));
        return http;

        void Add(string header, string? value)
        {
            if (!string.IsNullOrEmpty(value))
            {
                http.DefaultRequestHeaders.TryAddWithoutValidation(header, value);
            }
        }
    }

    /// <summary>Checks that a node answers at the address, and connects to its cluster.</summary>
    /// <exception cref="UserErrorException">No node answers, or it wants another key.</exception>
    public async Task<ReplicaStore> Open(Uri node, CancellationToken stop)
    {
        await Identify(node, ConnectTimeout, stop);
        var options = new ReplicaStoreOptions { Nodes = node.AbsoluteUri.TrimEnd('/'), Timeout = CallTimeout, NodeTimeout = NodeTimeout };
        options.Consistency = ReadConsistency.Session;
        return new ReplicaStore(options, CreateClient(Timeout.InfiniteTimeSpan));
    }

    /// <summary>
    /// Returns the name of a node and the id of its cluster, if it has one yet. Null if the key has no permission to read them.
    /// </summary>
    /// <exception cref="UserErrorException">No node answers, or it wants another key.</exception>
    public async Task<(string Name, string? Cluster)?> Identify(Uri node, TimeSpan limit, CancellationToken stop)
    {
        var address = node.AbsoluteUri.TrimEnd('/');
        using var http = CreateClient(limit);
        try
        {
            using var response = await http.GetAsync($"{address}/cluster", stop);
            switch (response.StatusCode)
            {
                case HttpStatusCode.Unauthorized:
                    throw new UserErrorException(
                        $"{address} refuses the request: the key is missing or not valid. "
                        + "Set it with --key-file, RESTREPLICAS_API_KEY or RESTREPLICAS_AUTHORIZATION.");
                case HttpStatusCode.BadRequest:
                    throw new HttpRequestException(HttpRequestError.InvalidResponse);
                case HttpStatusCode.OK:
                    using (var json = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(stop)))
                    {
                        return (json.RootElement.GetProperty("node").GetString()!, json.RootElement.GetProperty("cluster").GetString());
                    }

                default:
                    return null;
            }
        }
        catch (Exception error) when (error is HttpRequestException or IOException
            || (error is OperationCanceledException && !stop.IsCancellationRequested))
        {
            throw new UserErrorException(Explain(node, error, limit));
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new UserErrorException($"{address} answers, but not as a RestReplicas node does.");
        }
    }

    /// <summary>Says why a node does not answer, and what to do.</summary>
    /// <param name="limit">The time limit for the answer; null if it is unknown.</param>
    public static string Explain(Uri node, Exception error, TimeSpan? limit = null)
    {
        var address = node.GetLeftPart(UriPartial.Authority);
        var reason = (error.InnerException ?? error).Message.TrimEnd('.');
        var withinLimit = limit is { TotalSeconds: var seconds } ? $" within {seconds:0} s" : "";
        return error switch
        {
            { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } } =>
                $"Nobody listens at {address}: is the node running?",
            OperationCanceledException => $"{address} does not answer{withinLimit}.",
            HttpRequestException { HttpRequestError: HttpRequestError.ResponseEnded or HttpRequestError.InvalidResponse }
                when node.Scheme == Uri.UriSchemeHttp =>
                $"{address} closes the connection. It may expect TLS: try https:// instead of http://.",
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                ExplainTlsFailure(address, RefusedCertificateException.FindIn(error), reason),
            _ => $"{address} cannot be reached: {reason}.",
        };
    }

    private static string ExplainTlsFailure(string address, RefusedCertificateException? refusal, string reason) => refusal switch
    {
        null => $"{address} does not speak TLS: try http:// instead of https://. ({reason}.)",
        { IsOutOfDate: true } =>
            $"{address} has a certificate that has expired, or a clock is wrong. In a cluster's folder, 'cluster renew' makes new ones.",
        { IsUntrusted: true } =>
            $"{address} has a certificate from an authority that is not trusted here. "
            + $"Name the file with that authority's certificate: --authority FILE, or {AuthorityVariable}.",
        { IsForOtherName: true } => $"{address} has a certificate for another name. Use the name in the certificate.",
        _ => $"{address} presents no certificate.",
    };

    /// <summary>Returns an environment variable, without the line end that a file from Windows leaves in it.</summary>
    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name)?.Trim();

    private static ClusterCredentials Trusting(string? authorityFile) =>
        new(Key: null, authorityFile is null ? null : Read(authorityFile, ReadCertificates));

    private ClusterCredentials WithKey(string key, string source)
    {
        if (key.Length == 0 || key.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            throw new UserErrorException(
                $"{source} has no API key: a key is one word, alone in its file. For a certificate authority, use --authority.");
        }

        return this with { Key = key, KeySource = source };
    }

    private static X509Certificate2Collection ReadCertificates(string file)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPemFile(file);
        return certificates.Count > 0 ? certificates : throw new CryptographicException("it contains no certificate");
    }

    private static T Read<T>(string file, Func<string, T> read)
    {
        try
        {
            return read(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new UserErrorException($"{file} cannot be read: {error.Message}");
        }
    }
}
