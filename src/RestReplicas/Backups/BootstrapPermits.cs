using RestReplicas.Storage.Files;

namespace RestReplicas.Backups;

/// <summary>
/// The files that let a cluster begin empty. They are in the data directory, so a node that loses its disk loses them too.
/// </summary>
internal sealed class BootstrapPermits(string dataDirectory)
{
    /// <summary>A copy of a new node's folder may be kept for years, and must not count as new after a disaster.</summary>
    private static readonly TimeSpan FirstStartLifetime = TimeSpan.FromDays(7);

    /// <summary>The file that says that the cluster has never run, and so has no backups. It contains the time of its expiry.</summary>
    public string FirstStart { get; } = Path.Combine(dataDirectory, "first-start");

    /// <summary>The file with which an operator asks for an empty cluster, whatever the backup location has.</summary>
    public string StartEmpty { get; } = Path.Combine(dataDirectory, "start-empty");

    /// <summary>The file with which an operator accepts that the cluster began empty beside backups with data.</summary>
    public string AcceptLoss { get; } = Path.Combine(dataDirectory, "accept-loss");

    /// <summary>Without the guard, nothing turns <see cref="StartEmpty"/> into <see cref="AcceptLoss"/>.</summary>
    public bool AcceptsLoss => File.Exists(AcceptLoss) || File.Exists(StartEmpty);

    public bool IsFirstStart =>
        File.Exists(FirstStart)
        && DateTimeOffset.TryParse(File.ReadAllText(FirstStart), CultureInfo.InvariantCulture, out var expiry)
        && DateTimeOffset.UtcNow < expiry;

    public void GrantFirstStart() =>
        DurableFile.Replace(FirstStart, Encoding.UTF8.GetBytes($"{DateTimeOffset.UtcNow + FirstStartLifetime:O}\n"));

    /// <summary>Ends the permits to bootstrap. An operator who has asked for an empty cluster has accepted the loss.</summary>
    public void Revoke()
    {
        try
        {
            File.Delete(FirstStart);
            if (File.Exists(StartEmpty))
            {
                Renames.MoveFile(StartEmpty, AcceptLoss);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The directory is missing or read-only. That must stop neither a node nor a command that only reads.
        }
    }

    public void EndAcceptance()
    {
        File.Delete(StartEmpty);
        File.Delete(AcceptLoss);
    }
}
