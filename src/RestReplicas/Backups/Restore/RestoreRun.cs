using System.Runtime.CompilerServices;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Restore;

/// <summary>
/// One restore, from any source. It opens the files that <see cref="RestorePlanner"/> asks for, and asks again if one cannot be used.
/// </summary>
/// <param name="reader">Opens the files of a <see cref="LocationSource"/>; null for other sources.</param>
internal sealed class RestoreRun(RestoreSource source, RestoreRequest request, IBackupReader? reader)
{
    /// <summary>The log files that are read concurrently. A day can have 8,640, and each request to a bucket takes a round trip.</summary>
    private const int FilesAhead = 8;

    /// <summary>The plan so far. After <see cref="ReadLog"/>, it describes what was restored.</summary>
    public RestorePlan Plan { get; private set; } = null!;

    /// <summary>The database that the plan begins with.</summary>
    public BackupContent Content => RestorePlanner.ContentOf(source, Plan)!;

    /// <summary>All files that the restore has seen, also in the compared location.</summary>
    public Catalog Seen => new(Listing.Union(source.Compared?.Listing ?? Listing.Empty), request.Now);

    private Listing Listing
    {
        get => (source as LocationSource)?.Listing ?? Listing.Empty;
        set => source = (LocationSource)source with { Listing = value };
    }

    /// <summary>
    /// Returns a plan or a refusal. The plan's backup is the one that the reader has opened last, so its cluster id is that of its content.
    /// </summary>
    public async Task<RestoreDecision> Decide(CancellationToken cancellation)
    {
        BackupName? opened = null;
        while (true)
        {
            var decision = RestorePlanner.Plan(source, request);
            var file = decision switch
            {
                OpenFirst open => open.File,
                ArchivePlan plan when plan.Backup.Name != opened => plan.Backup.Name,
                _ => null,
            };
            if (file is null)
            {
                Plan = decision as RestorePlan ?? Plan;
                return decision;
            }

            await (file is LogFile log ? OpenLog(log, cancellation) : OpenBackup((BackupName)file, cancellation));
            opened = file as BackupName ?? opened;
        }
    }

    /// <summary>Reads the entries after the plan's backup, a file at a time, until the target or the first gap.</summary>
    /// <exception cref="InvalidDataException">The target is a position, and the log has another entry at its index.</exception>
    public async IAsyncEnumerable<IReadOnlyList<Entry>> ReadLog([EnumeratorCancellation] CancellationToken cancellation)
    {
        if (Plan is not ArchivePlan plan)
        {
            yield break;
        }

        var last = plan.Backup.Last;
        var parts = new Queue<LogPart>(plan.Log);
        var reading = new Dictionary<LogFile, Task<IReadOnlyList<Entry>>>();
        var isForked = IsForked(plan);
        while (parts.TryDequeue(out var part))
        {
            foreach (var ahead in parts.Prepend(part).Take(FilesAhead).Where(ahead => !reading.ContainsKey(ahead.File)))
            {
                reading[ahead.File] = reader!.ReadLog(ahead.File, cancellation);
            }

            reading.Remove(part.File, out var read);
            if (await TryRead(part.File, read!) is not { } all || !TryJoin(last, part.File, all, isForked))
            {
                // Another file may have the entries.
                var rest = RestorePath.Continue(new(Listing, request.Now), plan, request);
                parts = new(rest.Log.Where(later => later.Through.Index > last.Index));
                plan = rest;
                reading.Clear();
                continue;
            }

            var entries = all.Where(entry => last.Index < entry.Index && entry.Index <= part.Through.Index).ToList();
            var wanted = entries.FindAll(entry => request.Target.Includes(EntryStamp.Of(entry)));
            yield return wanted;
            last = wanted.Count > 0 ? EntryStamp.Of(wanted[^1]) : last;
            if (wanted.Count < entries.Count)
            {
                CheckTarget(entries[wanted.Count]);
                Finish(plan, last, missing: null, hasReachedTarget: true);
                yield break;
            }
        }

        Finish(plan, last, RestorePath.Continue(new(Listing, request.Now), plan, request).Missing, hasReachedTarget: false);
    }

    private void Finish(ArchivePlan plan, EntryStamp last, string? missing, bool hasReachedTarget)
    {
        var done = new ArchivePlan(plan.Cluster, plan.Backup, plan.Log, last) { Missing = missing, HasReachedTarget = hasReachedTarget };
        Plan = RestorePlanner.Review(source, done, request);
    }

    private bool IsForked(ArchivePlan plan) => RestorePath.FindForked(new(Listing, request.Now), plan) is not null;

    private void CheckTarget(Entry firstExcluded)
    {
        if (request.Target.Position is { } position && position != firstExcluded.Position)
        {
            throw new InvalidDataException($"The log has no entry {position}: the entry with that index is {firstExcluded.Position}.");
        }
    }

    /// <summary>Returns whether a file continues the history that ends with an entry. If not, the file is left out from now on.</summary>
    private bool TryJoin(EntryStamp last, LogFile file, IReadOnlyList<Entry> entries, bool isForked)
    {
        if (Continues(last, entries, isForked))
        {
            return true;
        }

        var fork = new ForkRecord(file.Cluster, file.Id, file.LastEntry);
        var marked = Listing with { Records = [.. Listing.Records, fork] };
        Listing = marked.WithUnreadable(file, Refusals.OfOtherHistory);
        return false;
    }

    /// <summary>
    /// A file repeats the entry before its first new one. Files of earlier releases do not, so they only have to be plausible, unless the
    /// cluster is known to have two histories.
    /// </summary>
    private static bool Continues(EntryStamp last, IReadOnlyList<Entry> entries, bool isForked)
    {
        var first = entries[0];
        if (first.Index <= last.Index)
        {
            return EntryStamp.Of(entries[(int)(last.Index - first.Index)]) == last;
        }

        var lacksFirstOfTerm = first.Term != last.Position.Term && first.Kind == EntryKind.Command;
        return !isForked && !lacksFirstOfTerm && last.CanPrecede(EntryStamp.Of(first));
    }

    private async Task OpenLog(LogFile file, CancellationToken cancellation)
    {
        if (await TryRead(file, reader!.ReadLog(file, cancellation)) is { } entries)
        {
            Listing = Listing with { OpenedLogs = Listing.OpenedLogs.SetItem(file, [.. entries.Select(EntryStamp.Of)]) };
        }
    }

    private async Task OpenBackup(BackupName name, CancellationToken cancellation)
    {
        if (await TryRead(name, reader!.ReadBackup(name, cancellation)) is not { } content)
        {
            return;
        }

        if (content.Position != name.Position)
        {
            Listing = Listing.WithUnreadable(name, $"It ends at {content.Position}, and not where its name says.");
            return;
        }

        Listing = Listing with { OpenedBackups = Listing.OpenedBackups.SetItem(name, content) };
        if (content.Damage is { } damage)
        {
            Listing = Listing.WithUnreadable(name, damage);
        }
    }

    /// <summary>Returns null, and leaves the file out from now on, if it is missing, damaged or has another key.</summary>
    private async Task<T?> TryRead<T>(LocationFile file, Task<T> reading)
        where T : class
    {
        try
        {
            return await reading;
        }
        catch (Exception e) when (BackupErrors.IsAboutTheFile(e))
        {
            Listing = Listing.WithUnreadable(file, e.Message);
            return null;
        }
    }
}
