using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Common.Credentials;

/// <summary>A certificate that this node presents, with its private key and its intermediate certificates.</summary>
internal sealed class CertificateWithKey
{
    private const string Marker = "-----BEGIN CERTIFICATE-----";

    private CertificateWithKey(X509Certificate2 certificate, X509Certificate2Collection chain)
    {
        // Offline: do not download a missing intermediate certificate from the address that the certificate names.
        Context = SslStreamCertificateContext.Create(certificate, chain, offline: true);
        Expires = chain.Append(certificate).Min(c => c.NotAfter.ToUniversalTime());
        Lifetime = certificate.NotAfter - certificate.NotBefore;
        NotSent = chain.FirstOrDefault(c => c.Issuer != c.Subject && !Context.IntermediateCertificates.Contains(c));
    }

    public SslStreamCertificateContext Context { get; }

    /// <summary>The earliest time at which one of the certificates in the file expires.</summary>
    public DateTime Expires { get; }

    public TimeSpan Lifetime { get; }

    /// <summary>
    /// An intermediate certificate in the file that .NET does not send; null if it sends all. .NET sends the chain up to the first root
    /// that this machine trusts, and omits a certificate that links this root to an older one.
    /// </summary>
    public X509Certificate2? NotSent { get; }

    /// <summary>Finds the certificate of a private key. Throws <see cref="StartupException"/> with a sentence for the operator.</summary>
    /// <param name="certificates">The certificate of the key and its intermediate certificates, in PEM format and any order.</param>
    /// <param name="certificateFile">Only for error messages, as is <paramref name="keyFile"/>.</param>
    public static CertificateWithKey Read(string certificates, string key, string certificateFile, string keyFile)
    {
        var chain = ReadCertificates(certificates, certificateFile);
        if (!PemEncoding.TryFind(key, out _) || !key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            throw new StartupException($"'{keyFile}' contains no private key in PEM format (-----BEGIN PRIVATE KEY-----).");
        }

        if (key.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
            || key.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            throw new StartupException(
                $"The private key in '{keyFile}' is encrypted. Decrypt it: openssl pkey -in {ShellWord.Quoted(keyFile)} -out key.pem");
        }

        foreach (var certificate in chain)
        {
            if (Join(certificate, key) is { } joined)
            {
                chain.Remove(certificate);
                return new(joined, chain);
            }
        }

        throw new StartupException(
            $"The private key in '{keyFile}' belongs to no certificate in '{certificateFile}', "
            + "or is of a kind that .NET cannot use (RSA and ECDSA keys can be used).");
    }

    /// <summary>Reads all certificates in a text. Throws <see cref="StartupException"/> if there is none, or one is incomplete.</summary>
    public static X509Certificate2Collection ReadCertificates(string pem, string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException e)
        {
            throw new StartupException($"'{file}' contains a damaged certificate: {e.Message}", e);
        }

        if (certificates.Count == 0)
        {
            throw new StartupException($"'{file}' contains no certificate in PEM format ({Marker}).");
        }

        var begun = pem.Split(Marker).Length - 1;
        if (certificates.Count < begun)
        {
            throw new StartupException(
                $"'{file}' contains {begun} certificates, of which {begun - certificates.Count} cannot be read: the file is not complete.");
        }

        return certificates;
    }

    /// <summary>Returns the certificate with its private key; null if the key belongs to another certificate.</summary>
    private static X509Certificate2? Join(X509Certificate2 certificate, string key)
    {
        try
        {
            var joined = X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
            return TlsCertificates.WithUsableKey(joined);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }
}
