using RestReplicas.Backups.Locations;
using RestReplicas.Common;
using RestReplicas.Replication.Status;

namespace RestReplicas.Backups.Schedule;

/// <summary>Notes if the backups would be lost with this machine, and tells the schedule when their directory comes or goes.</summary>
internal sealed class BackupDirectoryMonitor(BackupOptions options, NodeWarnings warnings, ScheduledBackups backups)
    : PollingService(TimeSpan.FromSeconds(3))
{
    private static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(30);

    private DirectoryPlace? _place;

    protected internal override async Task Poll(CancellationToken stopping)
    {
        if (options.To is not { } directory || directory.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal))
        {
            return;
        }

        var hangs = new Diagnostic(
            $"'{directory}' does not respond, so this node makes no backups.", "Check its server, and mount its disk again.");
        var looking = Task.Run(() => DirectoryPlaces.Of(directory), CancellationToken.None);
        await using (new Timer(_ => warnings.Set(Topics.BackupDirectory, hangs), null, ResponseLimit, Timeout.InfiniteTimeSpan))
        {
            await ((Task)looking).WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (looking.IsCompletedSuccessfully)
        {
            Report(directory, await looking);
        }
    }

    private void Report(string directory, DirectoryPlace place)
    {
        if (place != (_place ?? place))
        {
            backups.RefreshSoon();
        }

        _place = place;
        warnings.Set(Topics.BackupDirectory, place switch
        {
            DirectoryPlace.ThisMachine => new(
                $"'{directory}' is on this machine's own disk, so the backups there are lost with the machine.",
                "Unless you copy them elsewhere, mount a network disk there, or set Backups:To to an S3 bucket.",
                Severity.Note),
            DirectoryPlace.Unknown => new(
                $"The file system of '{directory}' does not show whether the backups survive this machine.", Severity: Severity.Unknown),
            _ => null,
        });
    }
}
