using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Harness.Clusters;

/// <summary>A private certificate authority with a certificate between its root and those that it issues, as most have. PEM files.</summary>
internal sealed class TestAuthority : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow.AddDays(-30);

    private readonly string _directory;
    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _intermediate;

    public TestAuthority(string directory, string name = "ca")
    {
        _directory = directory;
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _root = Request($"{name} root", rootKey, isAuthority: true).CreateSelfSigned(Start, Start.AddYears(10));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = Request($"{name} intermediate", key, isAuthority: true).Create(_root, Start, Start.AddYears(5), RandomNumberGenerator.GetBytes(8));
        _intermediate = certificate.CopyWithPrivateKey(key);
        File = Path.Combine(directory, $"{name}.pem");
        System.IO.File.WriteAllText(File, _root.ExportCertificatePem());
    }

    /// <summary>The root's certificate.</summary>
    public string File { get; }

    /// <summary>Writes <c>{name}.pem</c>, with the certificate between, and <c>{name}.key</c>, over those that are there.</summary>
    /// <returns>The certificate's thumbprint.</returns>
    public string Issue(string name, string host = "127.0.0.1", int days = 60, string? usage = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = Request(name, key, isAuthority: false);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
        {
            names.AddIpAddress(address);
        }
        else
        {
            names.AddDnsName(host);
        }

        request.CertificateExtensions.Add(names.Build());
        if (usage is not null)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new(usage)], critical: false));
        }

        using var certificate = request.Create(_intermediate, Start, DateTimeOffset.UtcNow.AddDays(days), RandomNumberGenerator.GetBytes(8));
        System.IO.File.WriteAllText(Certificate(name), $"{certificate.ExportCertificatePem()}\n{_intermediate.ExportCertificatePem()}\n");
        System.IO.File.WriteAllText(Key(name), key.ExportPkcs8PrivateKeyPem());
        return certificate.Thumbprint;
    }

    public string Certificate(string name) => Path.Combine(_directory, $"{name}.pem");

    public string Key(string name) => Path.Combine(_directory, $"{name}.key");

    /// <summary>For a client that trusts this authority only.</summary>
    public X509ChainPolicy Trust()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.Add(_root);
        return policy;
    }

    public void Dispose()
    {
        _root.Dispose();
        _intermediate.Dispose();
    }

    private static CertificateRequest Request(string name, ECDsa key, bool isAuthority)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        return request;
    }
}
