using RestReplicas.Backups;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Recovery;

/// <summary>
/// Opens backups and log files for <c>recover</c>, and tries each of its keys. A backup that is encrypted or in a bucket is unpacked to the
/// disk of the new data, one at a time.
/// </summary>
internal sealed class BackupUnpacker(IBackupStore store, RecoverArguments arguments) : IBackupReader, IDisposable
{
    /// <summary>The key that fitted last comes first.</summary>
    private List<string>? _keys;
    private string? _scratch;

    /// <summary>The backup that was opened last, as a file that can be recovered.</summary>
    public string File { get; private set; } = "";

    public async Task<BackupContent> ReadBackup(BackupName name, CancellationToken cancellation)
    {
        await Unpack(name, name.IsEncrypted, cancellation);
        return BackupContents.Read(File);
    }

    public Task<IReadOnlyList<Entry>> ReadLog(LogFile file, CancellationToken cancellation) =>
        WithEachKey(
            file, file.IsEncrypted, (source, key) => Task.FromResult(LogFormat.Decode(file, source, key, cancellation)), cancellation);

    public async Task Unpack(string name, bool isEncrypted, CancellationToken cancellation)
    {
        if (store is DirectoryStore directory && !isEncrypted)
        {
            await (await store.Open(name, cancellation)).DisposeAsync(); // says why a file cannot be opened, which SQLite does not
            File = directory.PathOf(name);
            return;
        }

        _scratch ??= DataDirectory.CreateScratch(arguments.Data);
        File = Path.Combine(_scratch, "backup.db");
        await WithEachKey(name, isEncrypted, Decrypt, cancellation);

        async Task<bool> Decrypt(Stream source, string? key)
        {
            Array.ForEach(Directory.GetFiles(_scratch), System.IO.File.Delete);
            await using var target = PrivateFile.Create(File);
            var reading = Task.Run(() => BackupEncryption.Decrypt(source, key, target, cancellation), cancellation);
            await ProgressLine.Show($"Reading {name}", reading, () => target.Position);
            return true;
        }
    }

    public void Dispose()
    {
        if (_scratch is not null && Directory.Exists(_scratch))
        {
            Directory.Delete(_scratch, recursive: true);
        }
    }

    private async Task<T> WithEachKey<T>(string name, bool isEncrypted, Func<Stream, string?, Task<T>> read, CancellationToken cancellation)
    {
        if (!isEncrypted)
        {
            await using var source = await store.Open(name, cancellation);
            return await read(source, null);
        }

        _keys ??= [.. arguments.ReadKeys()];
        foreach (var key in _keys)
        {
            try
            {
                await using var source = await store.Open(name, cancellation);
                var result = await read(source, key);
                _keys = [.. _keys.OrderByDescending(other => other == key)];
                return result;
            }
            catch (InvalidDataException e) when (BackupEncryption.IsWrongKey(e))
            {
                // The next key may fit.
            }
        }

        throw new InvalidDataException(_keys.Count == 0
            ? "It is encrypted: name its key file with --Backups:KeyFile=FILE."
            : "It was encrypted with another key. Give --Backups:KeyFile=FILE once for each key that the cluster has had.");
    }
}
