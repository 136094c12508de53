using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Makes a private authority and the nodes' certificates, in PEM, with the extensions that strict clients require.</summary>
internal static class CertificateIssuer
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    private const int AuthorityYears = 20;
    private const string AuthorityName = "RestReplicas authority";

    /// <summary>The part of a node's subject by which its certificate is recognized after the authority was replaced.</summary>
    private const string Mark = "OU=RestReplicas cluster folder";

    /// <summary>Apple's systems refuse server certificates for more than 825 days.</summary>
    private const int NodeYears = 2;

    /// <summary>The start of validity, which allows for machines whose clocks are behind.</summary>
    private static DateTimeOffset Yesterday => DateTimeOffset.UtcNow.AddDays(-1);

    public static (string Certificate, string Key) CreateAuthority()
    {
        // Trust stores find an authority by its name, so each cluster's is different.
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var name = $"{AuthorityName} {RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var request = CreateRequest(name, key, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        using var certificate = request.CreateSelfSigned(Yesterday, DateTimeOffset.UtcNow.AddYears(AuthorityYears));
        return (certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>Returns a certificate, followed by its key.</summary>
    /// <param name="isNode">Whether the owner may also connect to peer ports.</param>
    public static string Issue(X509Certificate2 authority, string name, IEnumerable<string> hosts, bool isNode)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CreateRequest($"{name}, {Mark}", key, X509KeyUsageFlags.DigitalSignature);
        OidCollection usages = isNode ? [new Oid(ServerAuthentication), new Oid(ClientAuthentication)] : [new Oid(ServerAuthentication)];
        var extensions = request.CertificateExtensions;
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        extensions.Add(AlternativeNames(hosts));
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));

        DateTimeOffset[] starts = [Yesterday, authority.NotBefore];
        DateTimeOffset[] ends = [DateTimeOffset.UtcNow.AddYears(NodeYears), authority.NotAfter];
        using var certificate = request.Create(authority, starts.Max(), ends.Min(), RandomNumberGenerator.GetBytes(16));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Whether the certificate or its authority was made here. Certificates of release 1.0.1785 have no mark.</summary>
    public static bool HasMade(X509Certificate2 certificate) =>
        certificate.Subject.Contains(Mark, StringComparison.Ordinal)
        || certificate.Issuer.StartsWith($"CN={AuthorityName} ", StringComparison.Ordinal);

    private static CertificateRequest CreateRequest(string name, ECDsa key, X509KeyUsageFlags usage)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static X509Extension AlternativeNames(IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        return names.Build();
    }
}
