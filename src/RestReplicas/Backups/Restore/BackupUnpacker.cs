using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage.Files;

namespace RestReplicas.Backups.Restore;

/// <summary>
/// Opens backups and log files for <c>recover</c>, and tries each of its keys. A backup that is encrypted or in a bucket is unpacked to the
/// disk of the new data, one at a time.
/// </summary>
/// <param name="createScratch">Creates the folder for that backup. The caller removes it.</param>
internal sealed class BackupUnpacker(IBackupStore store, RestoreArguments arguments, Func<string> createScratch) : IBackupReader
{
    /// <summary>The key that fitted last comes first. Several log files are read concurrently.</summary>
    private volatile List<string>? _keys;

    /// <summary>The backup that was opened last, as a file that can be recovered.</summary>
    public string File { get; private set; } = "";

    /// <summary>Reads a database, and checks all its documents. Returns null if it belongs to no cluster.</summary>
    public static Task<BackupContent?> Inspect(string file, bool isDisk) => ProgressLine.Show(
        "Checking the data",
        Task.Run(() => BackupContents.TryRead(file) is { } content
            ? content with { Damage = BackupContents.FindDamage(file, checksPages: !isDisk) }
            : null));

    public Task<BackupContent> ReadBackup(BackupName name, CancellationToken cancellation) =>
        ReadBackup(name, name.IsEncrypted, cancellation);

    public async Task<BackupContent> ReadBackup(string name, bool isEncrypted, CancellationToken cancellation)
    {
        await Unpack(name, isEncrypted, cancellation);
        return await Inspect(File, isDisk: false) ?? throw new InvalidDataException("It belongs to no cluster.");
    }

    public Task<IReadOnlyList<Entry>> ReadLog(LogFile file, CancellationToken cancellation) => WithEachKey(
        file, file.IsEncrypted, (source, key) => Task.Run(() => LogFormat.Decode(file, source, key, cancellation)), cancellation);

    private async Task Unpack(string name, bool isEncrypted, CancellationToken cancellation)
    {
        if (store is DirectoryStore directory && !isEncrypted)
        {
            await (await store.Open(name, cancellation)).DisposeAsync(); // says why a file cannot be opened, which SQLite does not
            File = directory.PathOf(name);
            return;
        }

        var scratch = createScratch();
        File = Path.Combine(scratch, "backup.db");
        await WithEachKey(name, isEncrypted, Decrypt, cancellation);

        async Task<bool> Decrypt(Stream source, string? key)
        {
            Array.ForEach(Directory.GetFiles(scratch), System.IO.File.Delete);
            using var target = DurableFile.Create(File);
            await ProgressLine.Show($"Reading {name}", Task.Run(Copy, cancellation), () => target.Position);
            target.Complete();
            return true;

            bool Copy()
            {
                BackupEncryption.Decrypt(source, key, target, cancellation);
                return true;
            }
        }
    }

    private async Task<T> WithEachKey<T>(string name, bool isEncrypted, Func<Stream, string?, Task<T>> read, CancellationToken cancellation)
    {
        if (!isEncrypted)
        {
            await using var source = await store.Open(name, cancellation);
            return await read(source, null);
        }

        var keys = _keys ??= [.. arguments.ReadKeys()];
        foreach (var key in keys)
        {
            try
            {
                await using var source = await store.Open(name, cancellation);
                var result = await read(source, key);
                _keys = [.. keys.OrderByDescending(other => other == key)];
                return result;
            }
            catch (InvalidDataException e) when (BackupEncryption.IsWrongKey(e))
            {
                // The next key may fit.
            }
        }

        throw new InvalidDataException(keys.Count == 0
            ? "It is encrypted: name its key file with --Backups:KeyFile=FILE."
            : "It was encrypted with another key. Give --Backups:KeyFile=FILE once for each key that the cluster has had.");
    }
}
