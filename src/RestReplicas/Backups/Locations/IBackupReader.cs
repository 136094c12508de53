using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Locations;

/// <summary>
/// Opens the files of a location with the keys at hand. Its methods throw <see cref="InvalidDataException"/> for a file that is damaged or
/// has another key, and the exceptions of <see cref="IBackupStore"/>.
/// </summary>
internal interface IBackupReader
{
    Task<BackupContent> ReadBackup(BackupName name, CancellationToken cancellation);

    Task<IReadOnlyList<Entry>> ReadLog(LogFile file, CancellationToken cancellation);
}

internal static class BackupErrors
{
    /// <summary>Whether an error concerns one file. After other errors, the storage may answer again, and the file may be intact.</summary>
    public static bool IsAboutTheFile(Exception e) => e is InvalidDataException or FileNotFoundException or UnauthorizedAccessException;
}
