using RestReplicas.Api.Access;
using RestReplicas.Credentials;
using RestReplicas.Replication;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Loads keys, certificates and secrets again when their files change, and warns about files that cannot be used and certificates that expire
/// soon. Reading the files notices every kind of change: in place, by rename, and behind the symlinks of container secrets.
/// </summary>
internal sealed class CredentialMonitor(NodeCredentials credentials, Node node, KeysFile keys) : BackgroundService
{
    /// <summary>The time between two reads of the files. New content is used when it is found twice in a row, so within a second.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    /// <summary>How long before its expiry a certificate causes a warning. One of 90 days is normally renewed earlier, when 30 are left.</summary>
    private static readonly TimeSpan WarnBefore = TimeSpan.FromDays(14);

    /// <summary>Certificates of less than 70 days cause the warning when this part of their lifetime is left. They are normally renewed at a third.</summary>
    private const double WarnBeforePart = 0.2;

    private void Poll()
    {
        credentials.Refresh();
        node.Warnings.Set("keys", keys.Refresh());
        node.Warnings.Set("credential-files", credentials.Problems.ToList() is { Count: > 0 } problems
            ? $"{string.Join(' ', problems)} The previous content stays in use." : null);
        node.Warnings.Set("credentials", string.Join(' ', credentials.FindAdvice()) is { Length: > 0 } advice ? advice : null);
        node.Warnings.Set("forwarding", credentials.ForwardingProblem);
        foreach (var (name, expires, lifetime) in credentials.Certificates)
        {
            node.Warnings.Set($"certificate-{name}", WarningOf(name, expires, lifetime));
        }
    }

    /// <summary>Polls on a thread of its own, because a file may be on a mount that hangs.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Factory.StartNew(
        () =>
        {
            do
            {
                Poll();
            }
            while (!stoppingToken.WaitHandle.WaitOne(Interval));
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    internal static string? WarningOf(string name, DateTime expires, TimeSpan lifetime)
    {
        var left = expires - DateTime.UtcNow;
        var (whose, setting) = name switch
        {
            "clients" => ("The certificate that clients see", "Tls:Certificate"),
            "peers" => ("The certificate that peers see", "Tls:PeerCertificate"),
            _ => ("The peers' certificate authority", "Tls:Authority"),
        };
        return left <= TimeSpan.Zero ? $"{whose} expired at {CertificateErrors.At(expires)}. Replace the file of {setting}: no restart is needed."
            : left < WarnBefore && left < lifetime * WarnBeforePart ? $"{whose} expires at {CertificateErrors.At(expires)}. Replace the file of {setting} by then: no restart is needed."
            : null;
    }
}
