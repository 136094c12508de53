namespace RestReplicas.Common.Tracing;

/// <summary>The traced writes in a leader's log whose requests are in progress. Only the node's loop changes this list.</summary>
public sealed class TracedWrites
{
    /// <summary>
    /// The maximum number of traced writes; further ones have no spans after step 2. This also limits the length of
    /// <see cref="BatchSpans.Header"/>.
    /// </summary>
    public const int Max = 16;

    private volatile WriteTrace[] _writes = [];

    /// <summary>Called before the write is added to the log and sent to other nodes.</summary>
    public void Add(WriteTrace write, Position position)
    {
        write.Ended(2);
        write.Position = position;
        _writes = [.. _writes.Where(other => !other.IsOver).Append(write).Take(Max)];
    }

    /// <summary>Called when all these writes are in the log.</summary>
    public void Logged()
    {
        foreach (var write in _writes)
        {
            write.Ended(3);
        }
    }

    /// <summary>Records which steps have ended, from the saved, committed and applied indexes.</summary>
    public void Review(ReplicaView view, long applied)
    {
        foreach (var write in _writes)
        {
            if (view.Term == write.Position.Term)
            {
                NoteWhere(view.Saved, 4);
                NoteWhere(view.Commit, 6);
                NoteWhere(applied, 7);
            }

            void NoteWhere(long index, int step)
            {
                if (index >= write.Position.Index)
                {
                    write.Ended(step);
                }
            }
        }
    }

    /// <summary>Returns the traced writes of a batch. Can be called from any thread.</summary>
    internal IEnumerable<WriteTrace> In(AppendRequest batch) => _writes.Where(write =>
        !write.IsOver && write.Position.Index > batch.Previous.Index && write.Position.Index <= batch.Previous.Index + batch.Entries.Count);
}
