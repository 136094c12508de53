using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>
/// Adds the entries to append requests, from memory if possible, otherwise from the file. The sending task reads the file, so a follower
/// that is far behind never makes the loop wait for the disk.
/// </summary>
internal sealed class AppendBatchSource(LogTail tail, DatabaseWriter store, int maxBytes)
{
    public int Era => tail.Era;

    /// <summary>True if the request can be filled without waiting for the disk.</summary>
    public bool IsInMemory(Send send) => !send.HasEntries || ((AppendRequest)send.Request).Previous.Index + 1 >= tail.First;

    /// <summary>The request with its entries. Null if the log has changed since the replica asked for the batch.</summary>
    /// <param name="era">The era of the log tail when the replica asked for the batch.</param>
    public AppendRequest? Fill(AppendRequest append, long through, int era)
    {
        var next = append.Previous.Index + 1;
        if (next > through)
        {
            return append; // an empty batch
        }

        var entries = tail.Read(next, through, maxBytes);
        if (entries.Count == 0)
        {
            entries = store.Log.ReadEntries(next, Math.Min(through, tail.First - 1), maxBytes);
        }

        // Example, with entries as index:term: this node led term 5 with the log 1:2 2:5, and a batch from index 2 was due. Before
        // this task ran, the node began to follow the leader of term 6, whose log is 1:2 2:3. Entry 2:3 must not be sent as a
        // message of term 5.
        var isCurrent = entries.Count > 0 && entries[0].Index == next && tail.Era == era;
        return isCurrent ? append with { Entries = entries } : null;
    }
}
