using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Schedule;

/// <summary>Opens the backups that have no record, because an earlier release made them, and writes their records.</summary>
internal sealed class BackupIdentifier(BackupOptions options, IBackupNode node, LocationCache location, TimeProvider time)
{
    /// <summary>The time after which a backup is opened again, if the storage or this node's disk failed.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromHours(1);

    private readonly Dictionary<BackupName, Failure> _failures = [];

    public async Task Identify(IBackupStore store, BackupKey key, Func<BackupName, bool> isWanted, CancellationToken stop)
    {
        var tried = new HashSet<BackupName>();
        while (location.Backups.Unidentified.FirstOrDefault(IsNext) is { } name)
        {
            try
            {
                var content = await node.OpenReader(store, key).ReadBackup(name, stop);
                var fingerprint = name.IsEncrypted ? key.Fingerprint : BackupRecord.NoKey;
                var record = new BackupRecord(name, content.Id, content.LastWrite, fingerprint, content.HasDocuments) { IsFound = true };

                // The backup stays unknown only if its name has two records.
                _failures[name] = new("Two clusters gave a backup this name.", key, time.GetTimestamp(), IsFinal: true);
                foreach (var fact in record.WithRecordsOf(content))
                {
                    await location.Enqueue(fact, stop);
                }

                await location.Flush(store, stop);
                await location.Refresh(store, stop); // other nodes may have opened the next ones meanwhile
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                _failures[name] = new(e.Message, key, time.GetTimestamp(), IsFinal: e is InvalidDataException);
            }
        }

        var unknown = location.Backups.Unidentified;
        foreach (var name in _failures.Keys.Except(unknown).ToList())
        {
            _failures.Remove(name);
        }

        Warn([.. unknown.Where(_failures.ContainsKey)]);

        bool IsNext(BackupName name) => isWanted(name) && IsWorthTrying(name, key) && tried.Add(name);
    }

    private bool IsWorthTrying(BackupName name, BackupKey key) =>
        !_failures.TryGetValue(name, out var failure)
        || failure.Key != key
        || (!failure.IsFinal && time.GetElapsedTime(failure.At) >= RetryAfter);

    private void Warn(List<BackupName> names) => node.Warn(Topics.UnknownBackups, names.Count == 0 ? null : Describe(names));

    private Diagnostic Describe(List<BackupName> names)
    {
        var removal = RemovalCommand.For(options, [], names);
        return new(
            $"This node cannot tell which cluster made {names.Count} of the backups in {options.To}, so it keeps them and their log.",
            $"{names[0]}: {_failures[names[0]].Reason} If you do not need them: {removal}")
        {
            Commands = [removal],
        };
    }

    private sealed record Failure(string Reason, BackupKey Key, long At, bool IsFinal);
}
