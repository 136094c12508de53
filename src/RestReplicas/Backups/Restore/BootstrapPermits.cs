using RestReplicas.Storage.Files;

namespace RestReplicas.Backups.Restore;

/// <summary>
/// The files that let a guarded node bootstrap a cluster. They are in the data directory, so a node that loses its disk loses them too.
/// </summary>
internal sealed class BootstrapPermits(string dataDirectory)
{
    /// <summary>A copy of a new node's folder may be kept for years, and must not count as new after a disaster.</summary>
    private static readonly TimeSpan FirstStartLifetime = TimeSpan.FromDays(7);

    /// <summary>The file that says that the cluster has never run, and so has no backups. It contains the time of its expiry.</summary>
    public string FirstStart { get; } = Path.Combine(dataDirectory, "first-start");

    /// <summary>The file with which an operator asks for an empty cluster, whatever the backup location has.</summary>
    public string StartEmpty { get; } = Path.Combine(dataDirectory, "start-empty");

    public bool IsFirstStart =>
        File.Exists(FirstStart)
        && DateTimeOffset.TryParse(File.ReadAllText(FirstStart), CultureInfo.InvariantCulture, out var expiry)
        && DateTimeOffset.UtcNow < expiry;

    public void GrantFirstStart() =>
        DurableFile.Replace(FirstStart, Encoding.UTF8.GetBytes($"{DateTimeOffset.UtcNow + FirstStartLifetime:O}\n"));

    public void Revoke()
    {
        try
        {
            File.Delete(FirstStart);
            File.Delete(StartEmpty);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The directory is missing or read-only. That must stop neither a node nor a command that only reads.
        }
    }
}
