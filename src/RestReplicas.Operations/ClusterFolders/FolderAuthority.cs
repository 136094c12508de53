using System.Security.Cryptography.X509Certificates;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The authority with which a cluster's folder signs: of those that its nodes trust, the one whose key it has.</summary>
internal sealed class FolderAuthority(string certificatesFile, string keyFile)
{
    /// <summary>Whether the certificate is from this authority, or from one that it replaces. Otherwise it is the operator's own.</summary>
    public bool HasIssued(X509Certificate2 certificate)
    {
        if (CertificateIssuer.HasMade(certificate))
        {
            return true;
        }

        using var signer = File.Exists(keyFile) ? Explain("The renewal", FindSigner) : null;
        return signer?.Subject == certificate.Issuer;
    }

    public string Issue(string name, IEnumerable<string> hosts, bool isNode) => Explain($"A certificate for {name}", () =>
    {
        using var signer = FindSigner() ?? throw new CryptographicException("The key belongs to none of the certificates in that file.");
        return CertificateIssuer.Issue(signer, name, hosts, isNode);
    });

    private static T Explain<T>(string purpose, Func<T> use)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is IOException or CryptographicException or ArgumentException)
        {
            throw new UserErrorException(
                $"{purpose} needs {FileNames.Authority} and its {FileNames.AuthorityKey}: {e.Message} No file was changed.");
        }
    }

    private X509Certificate2? FindSigner()
    {
        var key = File.ReadAllText(keyFile);
        var trusted = new X509Certificate2Collection();
        trusted.ImportFromPemFile(certificatesFile);
        foreach (var certificate in trusted.OrderByDescending(certificate => certificate.NotAfter))
        {
            try
            {
                return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
            }
            catch (Exception e) when (e is CryptographicException or ArgumentException)
            {
                // The key belongs to another authority.
            }
        }

        return null;
    }
}
