using System.Runtime.CompilerServices;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// One restore from a location. It opens what <see cref="RestorePlanner"/> asks for, and asks again if a file cannot be read.
/// </summary>
internal sealed class RestoreRun(Listing listing, RestoreRequest request, IBackupReader reader)
{
    private RestorePlan _plan = null!;

    /// <summary>All that is known of the location by now.</summary>
    public Catalog Catalog => new(listing, request.Now);

    /// <summary>After <see cref="ReadLog"/>: what was asked for and was not restored; null if nothing is known to be missing.</summary>
    public string? Missing { get; private set; }

    /// <summary>
    /// Returns a plan or a refusal. The plan's backup is the one that the reader has opened last, so its cluster id is that of its content.
    /// </summary>
    public async Task<RestoreDecision> Decide(CancellationToken cancellation)
    {
        BackupName? opened = null;
        while (true)
        {
            var decision = RestorePlanner.Plan(listing, request);
            var file = decision switch
            {
                OpenFirst open => open.File,
                RestorePlan plan when plan.Backup.Name != opened => plan.Backup.Name,
                _ => null,
            };
            if (file is null)
            {
                _plan = decision as RestorePlan ?? _plan;
                return decision;
            }

            await Open(file, cancellation);
            opened = file as BackupName ?? opened;
        }
    }

    /// <summary>Leaves a file out of later decisions.</summary>
    public void Reject(LocationFile file, string reason) => listing = listing.WithUnreadable(file, reason);

    /// <summary>Reads the entries after the plan's backup, a file at a time, until the time that was asked for or the first gap.</summary>
    public async IAsyncEnumerable<IReadOnlyList<Entry>> ReadLog([EnumeratorCancellation] CancellationToken cancellation)
    {
        var index = _plan.Backup.Index;
        var parts = new Queue<LogPart>(_plan.Log);
        while (parts.TryDequeue(out var part))
        {
            if (await TryReadLog(part.File, cancellation) is not { } all)
            {
                // Another file may have the same entries.
                var rest = RestorePath.Continue(Catalog, _plan, request);
                parts = new(rest.Log.Where(later => later.Through.Index > index));
                _plan = rest;
                continue;
            }

            var entries = all.Where(entry => index < entry.Index && entry.Index <= part.Through.Index).ToList();
            var wanted = entries.FindAll(entry => Times.Of(entry.Timestamp) <= request.Until);
            yield return wanted;
            if (wanted.Count < entries.Count)
            {
                yield break;
            }

            index = part.Through.Index;
        }

        Missing = _plan.Missing;
    }

    private async Task Open(LocationFile file, CancellationToken cancellation)
    {
        if (file is LogFile log)
        {
            if (await TryReadLog(log, cancellation) is { } entries)
            {
                Entry[] headers = [.. entries.Select(entry => entry with { Payload = default })];
                listing = listing with { OpenedLogs = listing.OpenedLogs.SetItem(log, headers) };
            }

            return;
        }

        var name = (BackupName)file;
        try
        {
            var content = await reader.ReadBackup(name, cancellation);
            listing = content.Position == name.Position
                ? listing with { OpenedBackups = listing.OpenedBackups.SetItem(name, content) }
                : listing.WithUnreadable(name, $"It ends at {content.Position}, and not where its name says.");
        }
        catch (Exception e) when (BackupErrors.IsAboutTheFile(e))
        {
            Reject(name, e.Message);
        }
    }

    private async Task<IReadOnlyList<Entry>?> TryReadLog(LogFile file, CancellationToken cancellation)
    {
        try
        {
            return await reader.ReadLog(file, cancellation);
        }
        catch (Exception e) when (BackupErrors.IsAboutTheFile(e))
        {
            Reject(file, e.Message);
            return null;
        }
    }
}
