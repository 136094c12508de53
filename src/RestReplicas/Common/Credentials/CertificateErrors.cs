using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Common.Credentials;

/// <summary>Explains to operators why a certificate is refused, and what to do.</summary>
internal static class CertificateErrors
{
    private const string Format = "yyyy-MM-dd HH:mm 'UTC'";

    /// <param name="host">The name or address that the certificate must contain; null if any is accepted.</param>
    /// <param name="authority">The setting that names the trusted authority.</param>
    /// <returns>The end of a sentence that begins with the name of the server or peer.</returns>
    public static string Explain(
        X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, string? host, string authority = "Tls:Authority")
    {
        if (certificate is not X509Certificate2 shown || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable))
        {
            return "presents no certificate: set Tls:Certificate and Tls:Key there";
        }

        var status = (chain?.ChainStatus ?? []).Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        return status switch
        {
            _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) =>
                $"presents a certificate for {Names(shown)}, and not for {host}: issue one for {host} too, or change the node's URL",
            _ when status.HasFlag(X509ChainStatusFlags.NotTimeValid) => ExplainTime(chain!),
            _ when status.HasFlag(X509ChainStatusFlags.NotValidForUsage) =>
                $"presents a certificate that does not allow this use ({shown.Subject}): "
                + "peers need the extended key usages serverAuth and clientAuth, or none",
            _ when status.HasFlag(X509ChainStatusFlags.PartialChain) || status.HasFlag(X509ChainStatusFlags.UntrustedRoot) =>
                $"presents a certificate of an authority that {authority} does not contain ({shown.Issuer}), "
                + "or without its intermediate certificates",
            _ => $"presents a certificate that is not valid ({shown.Subject}): {status}",
        };
    }

    public static string At(DateTime time) => time.ToUniversalTime().ToString(Format, CultureInfo.InvariantCulture);

    private static string ExplainTime(X509Chain chain)
    {
        var now = DateTime.Now;
        var expired = chain.ChainElements.Select(e => e.Certificate).FirstOrDefault(c => c.NotAfter < now);
        return expired is not null ? $"presents a certificate that expired at {At(expired.NotAfter)} ({expired.Subject}): replace it"
            : $"presents a certificate that is valid only from {At(chain.ChainElements[0].Certificate.NotBefore)}: check the clocks";
    }

    private static string Names(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(e => e.EnumerateDnsNames().Concat(e.EnumerateIPAddresses().Select(a => a.ToString())))
            .ToList();
        return names.Count == 0 ? "no name (subjectAltName)" : string.Join(", ", names);
    }
}
