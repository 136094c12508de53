using System.Security.Cryptography.X509Certificates;
using RestReplicas.Common.Credentials;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Systemd;

/// <summary>Checks the files that the settings name, as the service will find them after a delivery.</summary>
internal sealed class ServiceFiles(FolderDelivery delivery)
{
    private const string Advice = "Put the file directly into the node's folder, and give the setting only the file's name.";

    /// <summary>The settings with their paths as written, because the service resolves them in the installed folder.</summary>
    private readonly Settings _settings = NodeFolder.ParseSettings(File.ReadAllText(delivery.Source.SettingsFile), delivery.Source.Root);

    /// <summary>Returns a message if a file will be missing, or a certificate is not valid; otherwise null.</summary>
    public string? FindProblem(DateTime utcNow)
    {
        foreach (var (setting, file) in FindOutsideFiles())
        {
            if (!File.Exists(file))
            {
                return setting is "Backups:KeyFile" || setting.EndsWith("SecretFile", StringComparison.Ordinal)
                    ? $"{SecretText.ExplainMissing(setting, file)} {Advice}"
                    : $"The service would look for {setting} at {file}, where there is no file. {Advice}";
            }
        }

        try
        {
            var tls = _settings.Tls;
            return CheckCertificate(tls.Certificate, tls.Key, utcNow)
                ?? CheckCertificate(tls.PeerCertificate, tls.PeerKey, utcNow)
                ?? CheckAuthority(tls.Authority, utcNow);
        }
        catch (StartupException e)
        {
            return e.Message;
        }
    }

    /// <summary>Returns a message if the service could not read a file; otherwise null.</summary>
    public string? FindUnreadable(Func<string, bool> canRead) => FindOutsideFiles()
        .Where(named => !canRead(named.File))
        .Select(named =>
            $"The service could not read {named.File} ({named.Setting}): it runs as the user {SystemdService.Name}, and sees no home "
            + $"folders or temporary folders. {Advice}")
        .FirstOrDefault();

    private static bool IsValid(X509Certificate2 certificate, DateTime utcNow) =>
        certificate.NotBefore.ToUniversalTime() <= utcNow && utcNow <= certificate.NotAfter.ToUniversalTime();

    private static string ExplainDates(string file, X509Certificate2 certificate, DateTime utcNow) =>
        $"The certificate in {file} is valid from {CertificateErrors.At(certificate.NotBefore)} to "
        + $"{CertificateErrors.At(certificate.NotAfter)}, but this machine's clock shows {CertificateErrors.At(utcNow)}. "
        + "Check the clocks here and where the certificate was made.";

    /// <summary>Returns the named files that do not come with the folder.</summary>
    private IEnumerable<(string Setting, string File)> FindOutsideFiles()
    {
        (string Setting, string? Path)[] files =
        [
            ("Access:KeysFile", _settings.Access.KeysFile),
            ("Backups:KeyFile", _settings.Backups.KeyFile),
            ("Backups:S3SecretFile", _settings.Backups.S3SecretFile),
            ("Cluster:SecretFile", _settings.Cluster.SecretFile),
            ("Cluster:PreviousSecretFile", _settings.Cluster.PreviousSecretFile),
            ("Lease:Authority", _settings.Lease.Authority),
            ("Tls:Authority", _settings.Tls.Authority),
            ("Tls:Certificate", _settings.Tls.Certificate),
            ("Tls:Key", _settings.Tls.Key),
            ("Tls:PeerCertificate", _settings.Tls.PeerCertificate),
            ("Tls:PeerKey", _settings.Tls.PeerKey),
        ];
        return files
            .Where(file => !string.IsNullOrEmpty(file.Path) && !delivery.Copies(file.Path))
            .Select(file => (file.Setting, delivery.Locate(file.Path!)));
    }

    private string? CheckCertificate(string? path, string? keyPath, DateTime utcNow)
    {
        if (path is null)
        {
            return null;
        }

        var file = delivery.Locate(path);
        var keyFile = delivery.Locate(keyPath ?? path);
        var pair = CertificateWithKey.Read(File.ReadAllText(file), File.ReadAllText(keyFile), file, keyFile);
        var certificate = pair.Context.TargetCertificate;
        return IsValid(certificate, utcNow)
            ? null
            : $"{ExplainDates(file, certificate, utcNow)} Then get a new one, from 'cluster renew' or your own authority, and deploy it.";
    }

    /// <summary>
    /// Checks the authority's file. One valid certificate is enough, because the file keeps the old authority while a new one replaces it.
    /// </summary>
    private string? CheckAuthority(string? path, DateTime utcNow)
    {
        if (path is null)
        {
            return null;
        }

        var file = delivery.Locate(path);
        var certificates = CertificateWithKey.ReadCertificates(File.ReadAllText(file), file);
        return certificates.Any(certificate => IsValid(certificate, utcNow))
            ? null
            : $"{ExplainDates(file, certificates[0], utcNow)} If they are right, replace the authority (docs/operate/security.md).";
    }
}
