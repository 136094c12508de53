using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Api.Cluster;

/// <param name="Node">The node whose database was compacted.</param>
/// <param name="BytesBefore">The size of the database's files before the compaction.</param>
/// <param name="BytesAfter">The size of the database's files after the compaction.</param>
public sealed record CompactionBody(string Node, long BytesBefore, long BytesAfter);

/// <summary>Handles POST <c>/cluster/compact/{name}</c>. Once the store is closed, the work goes on even if the client leaves.</summary>
internal sealed class CompactionHandler(
    Node node, DataDirectory directory, ClusterStatusCollector statuses, IHostApplicationLifetime lifetime)
{
    /// <summary>The parameter that accepts a pause of all writes. A refusal names the parameter if a pause would help.</summary>
    public const string Pause = "pause";

    /// <summary>A low estimate for copying and checking, on a cloud's standard disk.</summary>
    private const double BytesPerSecond = 30e6;

    /// <summary>The maximum lag of the other voters. A greater lag would make writes wait.</summary>
    private const double MaxLagMs = 2000;

    private static readonly TimeSpan RestartLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ConfirmLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RemovalLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RemovalPoll = TimeSpan.FromMilliseconds(100);

    private long WalBytes => LengthOf($"{directory.Database}-wal");

    private long FileBytes => LengthOf(directory.Database) + WalBytes;

    public async Task<IResult> Post(string name, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var mayPause = query.OneOf(Pause, "true", "false") == "true";
        if ((query.Finish() ?? MembershipHandler.CheckBody(context) ?? CheckNode(name)) is { } fault)
        {
            return fault;
        }

        // Register the compaction before asking the other nodes, so that two compacting nodes never rely on each other.
        using var run = directory.Copies.Begin(CopyPurposes.Compaction, reserve: 0, lifetime.ApplicationStopping);
        if (directory.Copies.Count > 1)
        {
            return Problems.Refused($"{name} is busy with a snapshot, a backup or another compaction. Try again after it.");
        }

        try
        {
            if (await WaitForErasures(name, context.RequestAborted) is { } remains)
            {
                return Problems.Refused(remains);
            }

            var bytes = await LowPriorityThread.Run("compaction", () => EstimateCopy(run));
            var refusal = ClaimSpace(name, run, bytes) ?? await Leave(name, bytes, mayPause, context.RequestAborted);
            return refusal ?? await Compact(name, run, bytes);
        }
        catch (Exception e) when (e is SqliteException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            var detail = $"{name} could not copy its database, and goes on with the old one: {e.Message.TrimEnd('.')}.";
            var problem = StorageErrors.IsRefusedCopy(e) ? Problems.StorageFull() : Problems.DamagedState();
            return problem with { Detail = detail };
        }
        catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            return Problems.Refused($"{name} is stopping.");
        }
    }

    private static long LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    /// <summary>
    /// Whether the cluster can accept writes without this node. A voter that is low on space takes only deletes, so it can replace only a
    /// voter that is also low on space.
    /// </summary>
    internal static bool IsDispensable(ClusterBody cluster, string name)
    {
        var own = cluster.Nodes.First(each => each.Name == name);
        return !own.Voter || cluster.Nodes.Count(StandsIn) > cluster.Voters / 2;

        bool StandsIn(ClusterNode other) =>
            other is { Voter: true, LagMs: < MaxLagMs, Damage: null, Draining: false }
            && other.Name != name
            && other.CanSave()
            && (other.StorageLow == false || own.StorageLow == true);
    }

    /// <summary>Checks that the route names this node. The name is required because a load balancer would choose any node.</summary>
    private Problem? CheckNode(string name)
    {
        if (!NodeName.IsValid(name))
        {
            return Problems.InvalidRequest("name", $"'{name}' is not a node's name.");
        }

        var own = node.Status.Name.Value;
        return name == own ? null : Problems.Refused($"This node is {own}. Send the request to the publicUrl of {name} in GET /cluster.");
    }

    /// <summary>Waits until this node has the latest erasures, if a leader says which, and a copy can do without their text.</summary>
    /// <returns>The reason why the copy would still have erased text; null if it would not.</returns>
    private async Task<string?> WaitForErasures(string name, CancellationToken cancellation)
    {
        await node.ConfirmRead(ConfirmLimit, cancellation);
        var deadline = Deadline.After(RemovalLimit);
        while (FindErasedText(name) is { } remains)
        {
            if (deadline.IsOver)
            {
                return remains;
            }

            await Task.Delay(RemovalPoll, cancellation);
        }

        return null;
    }

    private string? FindErasedText(string name)
    {
        using var connection = directory.OpenOn(SqliteConnections.OpenReader);
        if (ErasedEntries.AreInHistory(connection))
        {
            return $"{name} is still removing erased versions. Try again in a minute.";
        }

        return ErasedEntries.AreInLogAfter(connection, node.ArchivedThrough)
            ? $"The log of {name} is not archived up to the last erasure, so the copy would still have erased text. Nothing was changed. "
                + "Try again after Backups:LogEvery. If the node warns about its backups, correct that first."
            : null;
    }

    private long EstimateCopy(CopyRun run)
    {
        using var connection = directory.OpenOn(SqliteConnections.OpenReader);
        return CopySize.IfAmple(connection, directory.Copies.RoomFor(run)) ?? CopySize.Whole(connection);
    }

    private Problem? ClaimSpace(string name, CopyRun run, long bytes)
    {
        // The WAL is emptied first, if the copy needs its space.
        if (directory.Copies.TryClaim(run, bytes - WalBytes))
        {
            return null;
        }

        var free = directory.Copies.RoomFor(run) + WalBytes;
        var sizes = FormattableString.Invariant($"needs {bytes / 1e6:N1} MB for a copy of its data, and has {free / 1e6:N1}");
        var advice = "Enlarge its disk, or make the copy smaller: delete documents, or lower History:Keep or Storage:LogWindowBytes.";
        return Problems.StorageFull() with { Detail = $"{name} {sizes} MB free. Nothing was changed. {advice}" };
    }

    /// <summary>
    /// Makes sure that the cluster can do without this node, unless writes may pause. Returns a problem if the node is needed.
    /// </summary>
    private async Task<Problem?> Leave(string name, long bytes, bool mayPause, CancellationToken cancellation)
    {
        if (!IsDispensable(await statuses.Take(cancellation), name))
        {
            var seconds = Math.Ceiling(1 + (bytes / BytesPerSecond));
            var detail = $"Without {name}, no majority of the voters is ready, so all writes would pause for about {seconds} seconds.";
            return mayPause ? null : Problems.Refused(detail) with { Parameter = Pause };
        }

        var hasLeft = node.Status.View.Role != Role.Leader || await node.Transfer(to: null, cancellation) is TransferResult.Done;
        return hasLeft ? null : Problems.Refused($"{name} leads, and could not hand leadership over. Try again.");
    }

    private async Task<IResult> Compact(string name, CopyRun run, long bytes)
    {
        var before = FileBytes;
        if (!await node.Compact(run, bytes))
        {
            return Problems.Refused($"{name} is stopping, or restarting from its database.");
        }

        if (directory.Damage is { } damage)
        {
            return Problems.DamagedState() with { Detail = $"{name} has compacted, but its state is damaged: {damage.TrimEnd('.')}." };
        }

        var after = FileBytes;
        await node.WaitForStatus(status => status.View.Freshness is not null, RestartLimit, CancellationToken.None);
        return TypedResults.Ok(new CompactionBody(name, before, after));
    }
}
