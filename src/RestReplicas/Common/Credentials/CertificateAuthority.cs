using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Common.Credentials;

/// <summary>A private certificate authority: its trusted root certificates, and intermediate certificates.</summary>
internal sealed class CertificateAuthority
{
    private static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");

    private readonly X509Certificate2Collection _certificates;

    private CertificateAuthority(X509Certificate2Collection certificates) => _certificates = certificates;

    /// <summary>The time when the last of the authority's root certificates expires.</summary>
    public DateTime Expires => LastRoot.NotAfter.ToUniversalTime();

    public TimeSpan Lifetime => LastRoot.NotAfter - LastRoot.NotBefore;

    private X509Certificate2 LastRoot => _certificates.Where(IsRoot).MaxBy(c => c.NotAfter)!;

    /// <summary>
    /// Reads a PEM file, now and whenever it changes. Throws <see cref="StartupException"/> with a sentence for the operator.
    /// </summary>
    public static FileValue<CertificateAuthority> Load(string file) => new(text => Read(text[0], file), file);

    /// <summary>
    /// Creates a policy that trusts only this authority. Single certificates cannot be revoked: replace the authority instead.
    /// </summary>
    public X509ChainPolicy CreatePolicy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(_certificates);
        return policy;
    }

    /// <summary>Whether a server's certificate comes from this authority or from one that this machine trusts.</summary>
    /// <param name="errors">The errors that the system's own validation has found.</param>
    public bool AcceptsAlso(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || certificate is not X509Certificate2 shown)
        {
            return errors == SslPolicyErrors.None;
        }

        using var own = new X509Chain { ChainPolicy = CreatePolicy() };
        own.ChainPolicy.ApplicationPolicy.Add(ServerAuthentication);
        own.ChainPolicy.ExtraStore.AddRange(chain?.ChainPolicy.ExtraStore ?? []);
        return own.Build(shown);
    }

    private static CertificateAuthority Read(string pem, string file)
    {
        var certificates = CertificateWithKey.ReadCertificates(pem, file);
        if (!certificates.Any(IsRoot))
        {
            throw new StartupException(
                $"'{file}' contains no root certificate, only intermediate ones. Add that of their authority ({certificates[0].Issuer}).");
        }

        return new CertificateAuthority(certificates);
    }

    private static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);
}
