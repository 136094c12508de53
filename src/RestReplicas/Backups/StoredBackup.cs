namespace RestReplicas.Backups;

/// <summary>A backup in its storage.</summary>
/// <param name="Stored">When the backup was stored, by the storage's clock.</param>
internal sealed record StoredBackup(BackupName Name, DateTime Stored)
{
    /// <summary>How far in the future a backup's time may be. A later time comes from a wrong clock.</summary>
    private static readonly TimeSpan MaxAhead = TimeSpan.FromHours(1);

    /// <summary>
    /// Sorts backups, the newest first. Each has three ranks: by the time in its name, by the storage's time, and by the position of its last write.
    /// The median counts, so one misleading rank does no harm: a clock may have been wrong, files copied, or a cluster created again under its old
    /// name.
    /// </summary>
    public static IReadOnlyList<StoredBackup> NewestFirst(IEnumerable<StoredBackup> backups, DateTime now)
    {
        var byWrites = backups.OrderBy(b => b.Name.Position).ThenBy(b => Past(b.Name.At < b.Stored ? b.Name.At : b.Stored, now)).ToList();
        var (named, stored) = (Ranks(b => b.Made(now)), Ranks(b => Past(b.Stored, now)));
        return [.. Enumerable.Range(0, byWrites.Count).OrderByDescending(Median).ThenByDescending(rank => rank).Select(rank => byWrites[rank])];

        int Median(int rank) => Math.Max(Math.Min(named[rank], stored[rank]), Math.Min(Math.Max(named[rank], stored[rank]), rank));

        int[] Ranks(Func<StoredBackup, DateTime?> clock)
        {
            DateTime? last = null; // used for the next backup if neither of its times is plausible
            var times = byWrites.ConvertAll(backup => last = clock(backup) ?? last);
            var ranks = new int[times.Count];
            foreach (var (rank, backup) in Enumerable.Range(0, ranks.Length).OrderBy(i => times[i]).Index())
            {
                ranks[backup] = rank;
            }

            return ranks;
        }
    }

    /// <summary>When the backup was made: the time in its name, or the storage's time if the name's is implausible; null if both are.</summary>
    public DateTime? Made(DateTime now) => Past(Name.At, now) ?? Past(Stored, now);

    private static DateTime? Past(DateTime time, DateTime now) => time < now + MaxAhead ? time : null;
}
