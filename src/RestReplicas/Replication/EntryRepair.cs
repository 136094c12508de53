using RestReplicas.Replication.Peers;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>
/// Replaces a committed entry that is damaged on this disk with a copy from a peer (PROTOCOL.md, Damage). Until then, followers that need
/// the entry get no entries, and no snapshot can be taken. Runs one repair at a time. Can be used from any thread.
/// </summary>
internal sealed class EntryRepair(PeerClient peers, ILogger log)
{
    private bool _isRunning;

    public void Start(DatabaseWriter store, long index)
    {
        if (!Interlocked.Exchange(ref _isRunning, true))
        {
            _ = Task.Run(() => Run(store, index));
        }
    }

    private async Task Run(DatabaseWriter store, long index)
    {
        try
        {
            var position = store.Log.PositionAt(index);
            if (await peers.FetchEntry(position) is { } intact)
            {
                store.Repairs.ReplaceEntry(intact);
                log.EntryRepaired(position);
            }
        }
        catch (Exception e) when (e is SqliteException or ObjectDisposedException)
        {
            // The store is being closed. The next read of the entry starts another repair.
        }
        finally
        {
            Volatile.Write(ref _isRunning, false);
        }
    }
}
