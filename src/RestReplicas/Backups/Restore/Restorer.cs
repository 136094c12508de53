using RestReplicas.Backups.Planning;
using RestReplicas.Common.Credentials;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Restore;

namespace RestReplicas.Backups.Restore;

/// <param name="Plan">What was restored, and what is missing.</param>
internal sealed record Restored(RecoveryResult Data, RestorePlan Plan);

/// <summary>
/// Gets the plan for a source from <see cref="RestorePlanner"/>, and carries it out or only reads it through. Its methods throw
/// <see cref="StartupException"/> to refuse, and have then changed nothing.
/// </summary>
internal sealed class Restorer(RestoreArguments arguments)
{
    private readonly DateTime _now = Times.Truncate(DateTime.UtcNow, TimeSpan.TicksPerMillisecond);

    /// <summary>Whether the state is only looked at, by <c>open</c>.</summary>
    public bool IsForReading { get; init; }

    public Task<Restored> Restore(DataDirectory.Recovery directory, RecoveryOptions options) => Explain(async () =>
    {
        using var source = new OpenedSource(arguments, directory.CreateScratch);
        var run = await Plan(source, directory);
        var log = run.ReadLog(CancellationToken.None).ToBlockingEnumerable().SelectMany(entries => entries);
        var planned = options with { AcceptsDamage = run.Plan.IsDamaged, RevokedKeys = [.. source.RevokedKeys, .. ReadRevocationList()] };
        var recovering = Task.Run(() => directory.Run(source.Database, planned, log, Origin));
        return new Restored(await ProgressLine.Show("Copying the data and applying the log", recovering), run.Plan);

        // A copy replaces no cluster, and its location has other names.
        string Origin(RecoveryResult data) => Succession.OriginOf(
            new(options.ClusterName, data.Cluster, data.From!.Value, data.Applied, _now), arguments.IsCopy ? null : run.Seen);
    });

    /// <summary>Reads and checks all that a restore would, and applies nothing.</summary>
    /// <param name="disk">The directory to recover; null if the source is a backup.</param>
    /// <returns>The plan, and the voters in force at its end.</returns>
    public Task<(RestorePlan Plan, IReadOnlyList<Voter> Voters)> DryRun(DataDirectory.Recovery? disk, Func<string> createScratch) =>
        Explain(async () =>
        {
            using var source = new OpenedSource(arguments, createScratch);
            var run = await Plan(source, disk);
            var configurations = run.ReadLog(CancellationToken.None)
                .SelectMany(entries => entries)
                .Where(entry => entry.Kind == EntryKind.Configuration);
            var last = await ProgressLine.Show("Reading the log", configurations.LastOrDefaultAsync().AsTask());
            var voters = last is null ? run.Content.Voters : ClusterConfiguration.Decode(last.Payload.Span).Voters;
            return (run.Plan, voters);
        });

    private async Task<RestoreRun> Plan(OpenedSource source, DataDirectory.Recovery? directory)
    {
        var request = new RestoreRequest(arguments.From ?? arguments.Data, _now)
        {
            ClusterId = arguments.ClusterId,
            AcceptsDamage = arguments.Force,
            Command = arguments.Command,
        };
        var run = arguments.From is null ? await source.OpenDisk(directory!, request) : await source.OpenFrom(request, IsForReading);
        var decision = await run.Decide(CancellationToken.None);
        if (decision is RestoreRefusal refusal)
        {
            throw Refusal(refusal.Reason);
        }

        Console.WriteLine($"Takes {Describe(run.Plan)}, of the cluster {run.Plan.Cluster}.");
        foreach (var location in source.Unlisted)
        {
            Console.WriteLine($"The revoked API keys in {location} cannot be read. Revoke again any that are newer than this data.");
        }

        return run;
    }

    private List<string> ReadRevocationList()
    {
        var (hashes, problem) = arguments.ApiKeysFile is { } keys ? RevocationList.Read(RevocationList.Beside(keys)) : ([], null);
        if (problem is not null)
        {
            Console.Error.WriteLine(problem);
        }

        return hashes;
    }

    private string Describe(RestorePlan plan) => plan switch
    {
        ArchivePlan { Log.Count: 0 } archive => archive.Backup.Name,
        ArchivePlan archive => $"{archive.Backup.Name}, and the log after it",
        _ => arguments.From ?? $"the data in '{arguments.Data}'",
    };

    private async Task<T> Explain<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_FULL)
        {
            throw Refusal($"The disk of '{arguments.Data}' has no space for the recovered data. Free some.", e);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException or SqliteException or DamagedStateException)
        {
            throw Refusal(e.Message, e);
        }
    }

    private StartupException Refusal(string reason, Exception? cause = null)
    {
        var space = reason.EndsWith('\n') ? "" : " ";
        return new($"'{arguments.From ?? arguments.Data}' cannot be recovered: {reason}{space}Nothing was changed.", cause);
    }
}
