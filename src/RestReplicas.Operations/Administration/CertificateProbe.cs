using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Operations.Administration;

/// <summary>Looks at the certificate of a node or a balancer.</summary>
internal static class CertificateProbe
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the dates of the certificate that a server presents, even of an expired one; null if it presents none.</summary>
    public static async Task<(DateTime Start, DateTime End)?> ReadValidity(Uri url, CancellationToken stop)
    {
        (DateTime, DateTime)? validity = null;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = url.IdnHost,
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                if (certificate is X509Certificate2 shown)
                {
                    validity = (shown.NotBefore.ToUniversalTime(), shown.NotAfter.ToUniversalTime());
                }

                return false;
            },
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(HandshakeTimeout);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(url.IdnHost, url.Port, limit.Token);
            await using var tls = new SslStream(client.GetStream());
            await tls.AuthenticateAsClientAsync(options, limit.Token);
        }
        catch (Exception e) when (e is AuthenticationException or SocketException or IOException or OperationCanceledException)
        {
            // The handshake always ends here, because nothing is sent.
        }

        return validity;
    }
}
