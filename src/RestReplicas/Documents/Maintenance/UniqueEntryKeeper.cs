using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;
using RestReplicas.Storage;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Maintenance;

/// <summary>
/// While this node leads, proposes the steps that check the documents of new unique indexes, and that remove the entries of deleted and
/// failed ones. The progress is part of the replicated state, so the next leader continues.
/// </summary>
internal sealed partial class UniqueEntryKeeper(Node node, DocumentReader reader, ILogger<UniqueEntryKeeper> log) : BackgroundService
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>The <see cref="ConstraintSet.Epoch"/> in which the search for abandoned unique entries began.</summary>
    private object? _searchedEpoch;

    /// <summary>The number of the constraint that the search has reached; null after its end.</summary>
    private long? _reached;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await Keep(stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The host would stop the whole node if only this service was stopped.
        }
    }

    private static bool CanPropose(NodeStatus status) => status is { Leads: true, Damage: null };

    private async Task Keep(CancellationToken stoppingToken)
    {
        // The constraints for which nothing was left to do.
        ConstraintSet? finished = null;
        while (!stoppingToken.IsCancellationRequested)
        {
            var status = await node.WaitForStatus(s => CanPropose(s) && reader.Constraints != finished, MaxWait, stoppingToken);
            var constraints = reader.Constraints;
            var steps = CanPropose(status) ? FindSteps(constraints) : null;
            finished = steps is [] ? constraints : null;
            if (steps is null or [] || !await Propose(steps, stoppingToken))
            {
                await Task.Delay(RetryPause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>
    /// Returns a step for each index that is being checked, and a step that removes unique entries. Null if the file cannot be read.
    /// </summary>
    private List<ConstraintChange>? FindSteps(ConstraintSet constraints)
    {
        List<ConstraintChange> steps =
            [.. constraints.Checking.Select(index => new ConstraintChange.CheckUniqueIndex(index.Collection, index.Name, index.Number))];
        try
        {
            return FindAbandoned(constraints) is { } constraint ? [.. steps, new ConstraintChange.RemoveUniqueEntries(constraint)] : steps;
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
        }
        catch (SqliteException e)
        {
            LogFailed(log, e);
        }

        return null;
    }

    /// <summary>Continues the search, which visits every unique index. It begins again only after an index has ended.</summary>
    private long? FindAbandoned(ConstraintSet constraints)
    {
        if (constraints.Epoch != _searchedEpoch)
        {
            _searchedEpoch = constraints.Epoch;
            _reached = 0;
        }

        _reached = _reached is { } from ? reader.FindAbandonedUniqueEntries(from) : null;
        return _reached;
    }

    /// <summary>Proposes one step at a time, so that clients' writes wait for at most one. Returns whether all were applied.</summary>
    private async Task<bool> Propose(List<ConstraintChange> steps, CancellationToken stop)
    {
        var areApplied = true;
        foreach (var step in steps)
        {
            areApplied &= await node.Write(new Command(Key: null, [step]), Acks.Majority, TimeLimit, stop) is WriteResult.Applied;
        }

        return areApplied;
    }

    [LoggerMessage(LogLevel.Warning, "The claims of unique indexes could not be read. This will be tried again")]
    private static partial void LogFailed(ILogger log, SqliteException cause);
}
