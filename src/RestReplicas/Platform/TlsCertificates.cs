using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Platform;

internal static class TlsCertificates
{
    /// <summary>
    /// Returns a certificate whose private key the system's TLS can use. Windows cannot use a key that exists only in memory.
    /// </summary>
    public static X509Certificate2 WithUsableKey(X509Certificate2 certificate) =>
        CurrentSystem.IsWindows ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null) : certificate;
}
