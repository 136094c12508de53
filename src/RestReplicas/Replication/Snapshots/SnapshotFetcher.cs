using RestReplicas.Common;
using RestReplicas.Replication.Peers;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Replication.Snapshots;

/// <summary>
/// Downloads a snapshot from a peer, one at a time (PROTOCOL.md, Trimming and snapshots). A partial download is kept across
/// broken connections and restarts, and is deleted when another snapshot is fetched.
/// </summary>
public sealed class SnapshotFetcher(
    PeerClient peers, DataDirectory directory, StorageOptions options, TimeProvider time, ILogger<SnapshotFetcher> log) : IDisposable
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(2);

    private CancellationTokenSource _cancel = new();
    private Task _fetching = Task.CompletedTask;
    private bool _lacksSpace;
    private volatile CopyRun? _lastRun;

    /// <summary>Raised with a sentence for operators after a failed download.</summary>
    internal event Action<string>? ErrorReported;

    /// <summary>See <see cref="SnapshotReceipt.Progress"/>.</summary>
    public long Progress => _lastRun?.Progress.Bytes ?? 0;

    /// <summary>
    /// Starts a download without waiting, and cancels one that is in progress. Reports <see cref="SnapshotFetched"/> or
    /// <see cref="SnapshotNotFetched"/> on another thread.
    /// </summary>
    public void Fetch(FetchSnapshot order, Action<Input> answer) => CancelAndThen(async cancellation =>
    {
        var isFetched = await Fetch(order, cancellation);
        answer(isFetched ? new SnapshotFetched(order.Snapshot) : new SnapshotNotFetched(order.Snapshot.Id));
    });

    /// <summary>Cancels the download, and deletes its file, without waiting.</summary>
    public void Drop() => CancelAndThen(_ =>
    {
        try
        {
            DeleteDownloads(except: null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ErrorReported?.Invoke($"An unused snapshot could not be deleted: {e.Message}");
        }

        return Task.CompletedTask;
    });

    /// <summary>Cancels the download and waits for its end. Called when the node has stopped.</summary>
    public void Dispose()
    {
        _cancel.Cancel();
        _fetching.GetAwaiter().GetResult();
    }

    private void CancelAndThen(Func<CancellationToken, Task> work)
    {
        _cancel.Cancel();
        _cancel = new CancellationTokenSource();
        var previous = _fetching;
        var cancellation = _cancel.Token;
        _fetching = Task.Run(
            async () =>
            {
                await previous;
                await work(cancellation);
            },
            CancellationToken.None);
    }

    private void DeleteDownloads(string? except)
    {
        foreach (var file in OwnNames.CopiesIn(directory.Incoming).Where(file => file != except))
        {
            File.Delete(file);
        }
    }

    /// <summary>
    /// Downloads the snapshot. Returns false if the download failed. The reason is logged, and a partial download that can be continued is
    /// kept.
    /// </summary>
    private async Task<bool> Fetch(FetchSnapshot order, CancellationToken cancellation)
    {
        var (from, snapshot) = order;
        var file = directory.IncomingFile(snapshot.Id);
        try
        {
            var started = time.GetTimestamp();
            DeleteDownloads(except: file);
            using var run = directory.Copies.Begin(CopyPurposes.Snapshot, options.Reserve, cancellation);
            if (!TryClaimSpace(order, file, run))
            {
                return false;
            }

            _lastRun = run;
            await Receive(from, snapshot, file, run, cancellation);
            log.SnapshotReceived(snapshot.At, from, snapshot.Bytes, (long)time.GetElapsedTime(started).TotalMilliseconds);
            directory.Verify(snapshot, run);
            return true;
        }
        catch (InvalidDataException e)
        {
            log.SnapshotDamaged(snapshot.At, from, e.Message);
            ErrorReported?.Invoke($"The snapshot from {from} is damaged. {e.Message}");
            File.Delete(file);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
        }
        catch (Exception e)
        {
            ReportFailure(order, e.Message);
        }

        return false;
    }

    private void ReportFailure(FetchSnapshot order, string why)
    {
        log.SnapshotNotReceived(order.Snapshot.At, order.From, why);
        ErrorReported?.Invoke($"The snapshot from {order.From} was not received: {why.TrimEnd('.')}.");
    }

    /// <summary>
    /// Claims the space for the rest of the snapshot. Logs a lack of space only when it begins, because the snapshot is offered again
    /// every few seconds.
    /// </summary>
    private bool TryClaimSpace(FetchSnapshot order, string file, CopyRun run)
    {
        var missing = order.Snapshot.Bytes - (File.Exists(file) ? new FileInfo(file).Length : 0);
        var hasSpace = directory.Copies.TryClaim(run, missing);
        if (!hasSpace && !_lacksSpace)
        {
            var (free, claimed) = directory.Copies.Measure();
            var why = $"{missing} bytes are missing, but only {free} are free, of which {options.Reserve + claimed} are reserved";
            ReportFailure(order, why);
        }

        _lacksSpace = !hasSpace;
        return hasSpace;
    }

    private async Task Receive(NodeName from, Snapshot snapshot, string file, CopyRun run, CancellationToken cancellation)
    {
        using var part = DurableFile.Resume(file);
        if (part.Length > snapshot.Bytes)
        {
            part.SetLength(0);
        }

        var loggedAt = time.GetTimestamp();
        run.Begin(CopySteps.Receiving, snapshot.Bytes);
        run.Advance(part.Length);
        part.PartWritten = run.Advance;
        try
        {
            await peers.FetchSnapshot(from, snapshot, part, OnReceived, cancellation);
        }
        finally
        {
            // A download continues after a failure of the network, but only from bytes that have reached the disk.
            part.Complete();
        }

        void OnReceived(long present)
        {
            if (time.GetElapsedTime(loggedAt) >= LogInterval)
            {
                loggedAt = time.GetTimestamp();
                log.SnapshotProgress(snapshot.At, from, present, snapshot.Bytes);
            }
        }
    }
}
