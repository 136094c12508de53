namespace RestReplicas.Configuration;

/// <summary>
/// Section <c>Tls</c>: certificates and keys, as paths of PEM files. They are read again when they change. The <c>https://</c> addresses in
/// section <c>Node</c> determine which connections use TLS.
/// </summary>
public sealed record TlsOptions
{
    public string? Certificate { get; set; }

    public string? Key { get; set; }

    public string? Authority { get; set; }

    public string? PeerCertificate { get; set; }

    public string? PeerKey { get; set; }
}
