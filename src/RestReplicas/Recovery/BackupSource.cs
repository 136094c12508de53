using RestReplicas.Backups;
using RestReplicas.Storage;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Recovery;

/// <summary>
/// Provides the backup that <c>--from</c> names as a file that can be recovered. For a directory or bucket, this is the newest backup there, with the
/// log after it. A backup that is encrypted or in a bucket is first unpacked to the disk of the new data.
/// </summary>
internal sealed class BackupSource : IDisposable
{
    private readonly RecoverArguments _arguments;
    private IBackupStore? _store;
    private ArchivedLog? _log;
    private Position _backup;
    private string? _scratch;

    private BackupSource(string from, RecoverArguments arguments) => (File, _arguments) = (from, arguments);

    public string File { get; private set; }

    /// <summary>The advice for a backup that turns out to be damaged.</summary>
    public string Otherwise { get; private set; } = "";

    /// <summary>The entries after the backup, until the time that was asked for; null if there is no log.</summary>
    public IEnumerable<IReadOnlyList<Entry>>? Log => _log?.ReadAfter(_backup.Index, _arguments.Until);

    /// <summary>The gap that was found while reading the log; null if there is none.</summary>
    public string? Gap => _log?.Gap is { } gap
        ? string.Create(CultureInfo.InvariantCulture, $"The log has a gap, and what was written after it, until {_log.LastAt:yyyy-MM-dd HH:mm:ss} UTC, is not restored: {gap}")
        : null;

    /// <exception cref="StartupException">There is no such backup, or it cannot be read. Nothing was changed.</exception>
    public static async Task<BackupSource> Open(string from, RecoverArguments arguments)
    {
        var source = new BackupSource(from, arguments);
        try
        {
            var isBucket = from.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal);
            if (isBucket || Directory.Exists(from) || arguments.At is not null)
            {
                await source.Choose(from);
            }
            else if (System.IO.File.Exists(from) && BackupEncryption.IsEncrypted(from))
            {
                await source.Unpack(Path.GetFileName(from), isEncrypted: true, () => Task.FromResult<Stream>(System.IO.File.OpenRead(from)));
            }

            return source;
        }
        catch (Exception e)
        {
            source.Dispose();
            if (e is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                throw new StartupException($"'{from}' cannot be recovered: {e.Message} Nothing was changed.{source.Otherwise}", e);
            }

            throw;
        }
    }

    public void Dispose()
    {
        _store?.Dispose();
        if (_scratch is not null && Directory.Exists(_scratch))
        {
            Directory.Delete(_scratch, recursive: true);
        }
    }

    /// <summary>Chooses a backup in a directory or bucket, and the log that continues it.</summary>
    private async Task Choose(string from)
    {
        var named = BackupName.Parse(from[(from.LastIndexOf('/') + 1)..]);
        var place = named is null ? from.TrimEnd('/') : from.Contains('/', StringComparison.Ordinal) ? from[..from.LastIndexOf('/')] : ".";
        _store = BackupStores.Open(place, _arguments.Backups);
        if (named is null || _arguments.At is not null)
        {
            var backups = StoredBackup.NewestFirst(await _store.List(_arguments.Cluster.Name, CancellationToken.None), DateTime.UtcNow).Select(backup => backup.Name).ToList();
            if (backups.Count == 0)
            {
                throw new StartupException($"'{from}' has no backup of the cluster '{_arguments.Cluster.Name}'. Set --Cluster:Name if the cluster has another name. Nothing was changed.");
            }

            var logs = await ArchivedLog.List(_store, _arguments.Cluster.Name, BackupEncryption.ReadKey(_arguments.Backups), CancellationToken.None);
            named = await Task.Run(() => ChooseLog(named is null ? backups : [named], logs));
            foreach (var other in logs.Where(other => other != _log))
            {
                Console.WriteLine($"There is also the log of the cluster {other.Line}, until {other.LastAt:yyyy-MM-dd HH:mm:ss} UTC. To use that one: --line {other.Line}");
            }

            Otherwise = backups.SkipWhile(backup => backup != named).Skip(1).FirstOrDefault() is not { } before ? ""
                : $" To restore the one before it: --from {place}/{before}"
                    + (_log is null ? "" : $" --at {(_arguments.Until < _log.LastAt ? _arguments.Until : _log.LastAt.AddSeconds(1)):yyyy-MM-dd'T'HH:mm:ss'Z'}, which adds the log after it");
        }

        Console.WriteLine($"Takes {named}{(_log is null ? "" : $", and the log after it, of the cluster {_log.Line}")}.");
        if (_store is DirectoryStore directory && !named.IsEncrypted)
        {
            File = directory.PathOf(named);
            return;
        }

        await Unpack(named, named.IsEncrypted, () => _store.Open(named, CancellationToken.None));
    }

    /// <summary>Chooses the log that was written last, and the newest backup that it continues; or the newest backup alone, if that is newer.</summary>
    private BackupName ChooseLog(IReadOnlyList<BackupName> backups, IReadOnlyList<ArchivedLog> logs)
    {
        var before = backups.Where(backup => backup.At <= _arguments.Until).ToList();
        if (before.Count == 0)
        {
            throw new StartupException($"The oldest backup is {backups.MinBy(backup => backup.At)}: no earlier time can be restored. Nothing was changed.");
        }

        foreach (var log in logs.Where(log => _arguments.Line is null || log.Line == _arguments.Line))
        {
            if (before.Find(backup => log.Continues(backup.Position, _arguments.Until)) is { } continued
                && (continued == before[0] || before[0].At <= log.LastAt || _arguments.Line is not null))
            {
                (_log, _backup) = (log, continued.Position);
                return continued;
            }
        }

        return _arguments.Line is null ? before[0]
            : throw new StartupException($"There is no log of the cluster '{_arguments.Line}' that continues a backup. Nothing was changed.");
    }

    private async Task Unpack(string name, bool isEncrypted, Func<Task<Stream>> open)
    {
        var key = !isEncrypted ? null
            : _arguments.Backups.KeyFile is { } file ? SecretFile.Read(file)
            : throw new StartupException($"'{name}' is encrypted: name its key file with --Backups:KeyFile=FILE. Nothing was changed.");
        _scratch = DataDirectory.CreateScratch(_arguments.Data);
        File = Path.Combine(_scratch, name);
        await using var source = await open();
        await using var target = PrivateFile.Create(File);
        var reading = Task.Run(() => BackupEncryption.Decrypt(source, key, target, CancellationToken.None));
        await ProgressLine.Show($"Reading {name}", reading, () => target.Position);
    }
}
