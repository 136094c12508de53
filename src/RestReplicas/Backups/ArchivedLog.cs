namespace RestReplicas.Backups;

/// <summary>The log files of one cluster id. A restore reads the writes after a backup from them. Its methods block.</summary>
/// <param name="files">At least one file, sorted by name.</param>
/// <param name="key">The key of encrypted files; null if it is unknown.</param>
internal sealed class ArchivedLog(IBackupStore store, IReadOnlyList<LogFile> files, string? key)
{
    /// <summary>The cluster id.</summary>
    public string Line => files[0].Line;

    /// <summary>The index of the first entry.</summary>
    public long First => files[0].First;

    public Position Last { get; } = files.Max(file => file.Last);

    /// <summary>When the last entry was written.</summary>
    public DateTime LastAt { get; } = files.Max(file => file.At);

    /// <summary>Why the last <see cref="ReadAfter"/> ended early, as a sentence: entries are missing, or a file is damaged. Null if it read everything.</summary>
    public string? Gap { get; private set; }

    /// <returns>The logs of a cluster and of the clusters that it was restored from, the most recently written first.</returns>
    public static async Task<IReadOnlyList<ArchivedLog>> List(IBackupStore store, string cluster, string? key, CancellationToken cancellation)
    {
        var (folder, files) = (LogFile.FolderOf(cluster), new List<LogFile>());
        await foreach (var name in store.ListFolder(folder, folder, cancellation))
        {
            if (LogFile.Parse(name) is { } file)
            {
                files.Add(file);
            }
        }

        return [.. files.GroupBy(file => file.Line).Select(line => new ArchivedLog(store, [.. line], key)).OrderByDescending(log => log.LastAt).ThenByDescending(log => log.Last)];
    }

    /// <summary>Whether this is the log of the cluster that made the backup, or of a cluster that was restored from the backup.</summary>
    /// <param name="until">The backup's last entry must not be later than this time.</param>
    public bool Continues(Position backup, DateTimeOffset until)
    {
        if (files.FirstOrDefault(file => file.Last.Index >= backup.Index) is not { } next)
        {
            return false;
        }

        if (next.First > backup.Index)
        {
            return backup < next.Last && !files.Any(file => file.Last.Index < backup.Index && file.Last > backup); // the backup's position is in a gap of the log
        }

        try
        {
            return Read(next).Any(entry => entry.Position == backup && entry.Timestamp <= until.ToUnixTimeMilliseconds());
        }
        catch (InvalidDataException)
        {
            return true; // the restore ends there, and names the file
        }
    }

    /// <summary>Reads the entries after an index, a file at a time, until a time or the first gap.</summary>
    /// <exception cref="IOException">The storage cannot be read.</exception>
    public IEnumerable<IReadOnlyList<Entry>> ReadAfter(long index, DateTimeOffset until)
    {
        Gap = null;
        var last = until.ToUnixTimeMilliseconds();
        foreach (var file in files.Where(file => file.Last.Index > index))
        {
            if (file.First > index + 1)
            {
                Gap ??= string.Create(CultureInfo.InvariantCulture, $"The entries {index + 1} to {file.First - 1} are in no file.");
                yield break;
            }

            IReadOnlyList<Entry> entries;
            try
            {
                entries = [.. Read(file).Where(entry => entry.Index > index)];
            }
            catch (InvalidDataException e)
            {
                Gap = $"{file} cannot be read: {e.Message}"; // another file may have the same entries
                continue;
            }

            Gap = null;
            yield return [.. entries.TakeWhile(entry => entry.Timestamp <= last)];
            index = entries[^1].Index;
            if (entries[^1].Timestamp > last)
            {
                yield break;
            }
        }
    }

    private IReadOnlyList<Entry> Read(LogFile file)
    {
        using var source = store.Open(file.ToString(), CancellationToken.None).GetAwaiter().GetResult();
        var entries = LogFile.Decode(source, file.IsEncrypted ? key : null, CancellationToken.None);
        return entries is [var first, ..] && first.Index == file.First && entries[^1].Position == file.Last && entries.Count == file.Last.Index - file.First + 1
            ? entries
            : throw new InvalidDataException("It does not have the entries that its name says.");
    }
}
