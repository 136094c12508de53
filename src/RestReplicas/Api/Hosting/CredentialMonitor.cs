using RestReplicas.Api.Access;
using RestReplicas.Api.Cluster;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Loads keys, certificates and secrets again when their files change, and warns about files that cannot be used and certificates that
/// expire soon. Reading the files notices every kind of change: in place, by rename, and behind the symlinks of container secrets.
/// </summary>
internal sealed class CredentialMonitor(
    NodeCredentials credentials, NodeWarnings warnings, KeysFile keys, RevocationSources revocations, FolderReporter folder)
    : BackgroundService
{
    /// <summary>The time between two reads of the files. New content is used when it is found twice in a row, so within a second.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// How long before its expiry a certificate causes a warning. A certificate for 90 days is normally renewed earlier, when 30 days are
    /// left.
    /// </summary>
    private static readonly TimeSpan WarnBefore = TimeSpan.FromDays(14);

    /// <summary>
    /// A certificate for less than 70 days causes the warning when this part of its lifetime is left. It is normally renewed when a third
    /// is left.
    /// </summary>
    private const double WarnBeforePart = 0.2;

    private void Poll()
    {
        credentials.Refresh();
        warnings.Set(Topics.RevocationList, revocations.Refresh() is { } ofList ? new Diagnostic(ofList) : null);
        warnings.Set(Topics.Keys, keys.Refresh());
        folder.Refresh();

        var ofFiles = Diagnostic.Join([.. credentials.Problems.Select(problem => new Diagnostic(problem))]);
        var stillInUse = $"{ofFiles?.Advice} The previous content stays in use.".TrimStart();
        warnings.Set(Topics.CredentialFiles, ofFiles is null ? null : ofFiles with { Advice = stillInUse });
        warnings.Set(Topics.Credentials, Diagnostic.Join([.. credentials.FindAdvice()]));
        warnings.Set(Topics.Forwarding, credentials.ForwardingProblem is { } ofForwarding ? new Diagnostic(ofForwarding) : null);
        foreach (var (name, expires, lifetime) in credentials.Certificates)
        {
            warnings.Set(Topics.Certificate.For(name), WarningOf(name, expires, lifetime));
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

    internal static bool EndsSoon(DateTime expires, TimeSpan lifetime)
    {
        var left = expires - DateTime.UtcNow;
        return left < WarnBefore && left < lifetime * WarnBeforePart;
    }

    internal static Diagnostic? WarningOf(string name, DateTime expires, TimeSpan lifetime)
    {
        var (whose, setting) = name switch
        {
            "clients" => ("The certificate that clients see", "Tls:Certificate"),
            "peers" => ("The certificate that peers see", "Tls:PeerCertificate"),
            _ => ("The peers' certificate authority", "Tls:Authority"),
        };
        var renewal = name == "authority"
            ? "In a cluster's folder, replace the authority (docs/operate/security.md) before you run 'restreplicas cluster renew'."
            : "In a cluster's folder, run 'restreplicas cluster renew', and then 'cluster deploy'.";
        var end = CertificateErrors.At(expires);
        if (expires <= DateTime.UtcNow)
        {
            return new($"{whose} expired at {end}.", $"Replace the file of {setting}: no restart is needed. {renewal}");
        }

        return EndsSoon(expires, lifetime)
            ? new($"{whose} expires at {end}.", $"Replace the file of {setting} by then: no restart is needed. {renewal}")
            : null;
    }
}
