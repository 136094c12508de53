using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Common.Credentials;

/// <summary>
/// The credentials of this node, and those that it trusts: certificates, the authority of the peers' certificates, and the cluster's
/// secret. They come from files that can be replaced while the node runs; new connections use the new content.
/// </summary>
public sealed class NodeCredentials
{
    private static readonly List<SslApplicationProtocol> ClientProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];
    private static readonly List<SslApplicationProtocol> PeerProtocols = [SslApplicationProtocol.Http11];

    private readonly TlsOptions _tls;
    private readonly ClusterOptions _cluster;
    private readonly BackupOptions? _backups;
    private readonly FileValue<CertificateWithKey>? _forClients;
    private readonly FileValue<CertificateWithKey>? _forPeers;
    private readonly FileValue<CertificateAuthority>? _authority;
    private readonly FileValue<string>? _secret;
    private readonly FileValue<string>? _previousSecret;
    private volatile SslClientAuthenticationOptions? _toPeers;
    private volatile Generation _generation = new(new CancellationTokenSource());

    /// <exception cref="StartupException">A file cannot be used.</exception>
    public NodeCredentials(TlsOptions tls, ClusterOptions cluster, BackupOptions? backups = null)
    {
        _tls = tls;
        _cluster = cluster;
        _backups = backups;
        _forClients = Certificate(tls.Certificate, tls.Key);
        _forPeers = tls.PeerCertificate is null
            ? Certificate(tls.Certificate, tls.Key)
            : Certificate(tls.PeerCertificate, tls.PeerKey, "Tls:PeerKey");
        _authority = tls.Authority is { } file ? CertificateAuthority.Load(file) : null;
        _secret = Secret("Cluster:SecretFile", cluster.SecretFile, canBeEmpty: false);
        _previousSecret = Secret("Cluster:PreviousSecretFile", cluster.PreviousSecretFile, canBeEmpty: true);
        _toPeers = CreateToPeers();
    }

    /// <summary>The cluster's secret; null if there is none.</summary>
    public string? ClusterSecret => _secret?.Value ?? _cluster.Secret;

    /// <summary>The secret that <see cref="ClusterSecret"/> replaces; null or empty if none is being replaced.</summary>
    public string? PreviousClusterSecret => _previousSecret?.Value ?? _cluster.PreviousSecret;

    /// <summary>The certificates in use, including that of the authority, with a name for their purpose.</summary>
    internal IEnumerable<(string Name, DateTime Expires, TimeSpan Lifetime)> Certificates
    {
        get
        {
            if (_forClients?.Value is { } clients)
            {
                yield return ("clients", clients.Expires, clients.Lifetime);
            }

            if (_authority?.Value is { } authority)
            {
                if (_tls.PeerCertificate is not null && _forPeers?.Value is { } peers)
                {
                    yield return ("peers", peers.Expires, peers.Lifetime);
                }

                yield return ("authority", authority.Expires, authority.Lifetime);
            }
        }
    }

    /// <summary>Why the present content of some files is not in use, one sentence each.</summary>
    internal IEnumerable<string> Problems =>
        new[] { _forClients?.Problem, _forPeers?.Problem, _authority?.Problem, _secret?.Problem, _previousSecret?.Problem }
            .OfType<string>()
            .Distinct();

    /// <summary>The TLS options for connections to peers; null without TLS. The same object until a file has changed.</summary>
    internal SslClientAuthenticationOptions? ToPeers => _toPeers;

    /// <summary>A token that is cancelled at the next change of a secret, of the authority, or of the certificate for peers.</summary>
    internal CancellationToken ChangedForPeers => _generation.Ended.Token;

    /// <summary>Creates the TLS options for one connection to a peer. There must be an authority.</summary>
    internal SslClientAuthenticationOptions ToPeer(string host)
    {
        var options = CreateToPeers()!;
        options.TargetHost = host;
        return options;
    }

    /// <summary>Creates the TLS options for connections from clients. There must be a certificate.</summary>
    internal SslServerAuthenticationOptions FromClients() => new()
    {
        ServerCertificateContext = _forClients!.Value.Context,
        ApplicationProtocols = ClientProtocols,
    };

    /// <summary>Creates the TLS options for connections from peers. There must be an authority.</summary>
    /// <param name="checked">Called with null if the peer's certificate is accepted, and otherwise with the reason.</param>
    internal SslServerAuthenticationOptions FromPeers(Action<string?> @checked) => new()
    {
        ServerCertificateContext = _forPeers!.Value.Context,
        ApplicationProtocols = PeerProtocols,
        ClientCertificateRequired = true,
        CertificateChainPolicy = _authority!.Value.CreatePolicy(),
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            @checked(errors == SslPolicyErrors.None ? null : CertificateErrors.Explain(certificate, chain, errors, host: null));
            return errors == SslPolicyErrors.None;
        },
    };

    /// <summary>
    /// Why requests cannot be forwarded, if another node's certificate was refused. Null if the latest certificate was accepted.
    /// </summary>
    internal string? ForwardingProblem { get; private set; }

    /// <summary>
    /// A <see cref="RemoteCertificateValidationCallback"/> for another node's public URL: its certificate may come from the peers'
    /// authority or from one that this machine trusts.
    /// </summary>
    internal bool AcceptsPublic(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        var accepted = AcceptsNeighbour(sender, certificate, chain, errors);
        var host = ((SslStream)sender).TargetHostName;
        ForwardingProblem = accepted
            ? null
            : $"Requests cannot be forwarded to {host}, which {CertificateErrors.Explain(certificate, chain, errors, host)}.";
        return accepted;
    }

    /// <summary>
    /// Like <see cref="AcceptsPublic"/>, for neighbouring clusters. Sets no <see cref="ForwardingProblem"/>, because nothing is forwarded
    /// to them.
    /// </summary>
    internal bool AcceptsNeighbour(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        _authority?.Value.AcceptsAlso(certificate, chain, errors) ?? errors == SslPolicyErrors.None;

    /// <summary>Reloads the files that have changed. Only one thread may call this.</summary>
    internal void Refresh()
    {
        _forClients?.Refresh();
        var hasSecret = _secret?.Refresh() == true;
        var hasPreviousSecret = _previousSecret?.Refresh() == true;
        var hasCertificate = _forPeers?.Refresh() == true;
        var hasAuthority = _authority?.Refresh() == true;
        if (hasCertificate || hasAuthority)
        {
            _toPeers = CreateToPeers();
        }

        if (hasSecret || hasPreviousSecret || hasCertificate || hasAuthority)
        {
            var previous = _generation;
            _generation = new Generation(new CancellationTokenSource());
            previous.Ended.Cancel();
        }
    }

    /// <summary>Problems of the credentials in use, one sentence each.</summary>
    internal IEnumerable<Diagnostic> FindAdvice()
    {
        // Do not check files in containers, which get secrets with mode 444 and have no other users. .NET's images set this variable.
        var isInContainer = Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER") == "true";
        var secrets = isInContainer ? [] : SecretFiles();
        foreach (var file in secrets.OfType<string>().Distinct().Where(FilePermissions.AreOpenToOthers))
        {
            var chmod = $"chmod o= {ShellWord.Quoted(file)}";
            yield return new($"'{file}' contains a secret that other users of this machine can read.", $"To change that: {chmod}")
            {
                Commands = [chmod],
            };
        }

        (string?, CertificateWithKey?)[] certificates = [(_tls.Certificate, _forClients?.Value), (_tls.PeerCertificate, _forPeers?.Value)];
        foreach (var (file, certificate) in certificates)
        {
            if (file is not null && certificate?.NotSent is { } left)
            {
                yield return new(
                    $"'{file}' contains a certificate that is not sent ({left.Subject}, from {left.Issuer}), "
                    + "because this machine trusts a root without it.",
                    $"Clients and nodes that trust only {left.Issuer} refuse this node. "
                    + $"For this process, set SSL_CERT_FILE and SSL_CERT_DIR to root certificates without {left.Subject}.");
            }
        }
    }

    private string?[] SecretFiles() =>
    [
        _cluster.SecretFile,
        _cluster.PreviousSecretFile,
        _tls.Key ?? _tls.Certificate,
        _tls.PeerKey ?? _tls.PeerCertificate,
        _backups?.KeyFile,
        _backups?.S3SecretFile,
    ];

    private SslClientAuthenticationOptions? CreateToPeers() => _forPeers is null || _authority is null ? null : new()
    {
        ClientCertificateContext = _forPeers.Value.Context,
        CertificateChainPolicy = _authority.Value.CreatePolicy(),
        RemoteCertificateValidationCallback = (sender, shown, chain, errors) => errors == SslPolicyErrors.None
            ? true
            : throw new AuthenticationException(CertificateErrors.Explain(shown, chain, errors, ((SslStream)sender).TargetHostName)),
    };

    private static FileValue<CertificateWithKey>? Certificate(string? certificate, string? key, string keySetting = "Tls:Key")
    {
        if (certificate is null)
        {
            return null;
        }

        if (key is not null && !Path.Exists(key))
        {
            throw new StartupException(SecretText.ExplainMissing(keySetting, key));
        }

        return key is null
            ? new(text => CertificateWithKey.Read(text[0], text[0], certificate, certificate), certificate)
            : new(text => CertificateWithKey.Read(text[0], text[1], certificate, key), certificate, key);
    }

    private static FileValue<string>? Secret(string setting, string? file, bool canBeEmpty) => file switch
    {
        null => null,
        _ when !Path.Exists(file) => throw new StartupException(SecretText.ExplainMissing(setting, file)),
        _ => new(text => ReadSecret(text[0], file, canBeEmpty), file),
    };

    /// <summary>Reads a secret from the text of a file. Omits the line end after the secret, as shells do.</summary>
    private static string ReadSecret(string text, string file, bool canBeEmpty)
    {
        var secret = text.TrimEnd('\r', '\n');
        if (secret.Length >= ClusterOptions.MinSecretLength || (canBeEmpty && secret.Length == 0))
        {
            return secret;
        }

        throw new StartupException($"The secret in '{file}' must have at least {ClusterOptions.MinSecretLength} characters.");
    }

    /// <summary>The time between two changes of the credentials for peers.</summary>
    private sealed record Generation(CancellationTokenSource Ended);
}
