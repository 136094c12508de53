namespace RestReplicas.Storage.Writer;

// Lets another thread commit in place of the idle writer thread, which saves waking it (docs/service-internals.md, Threads). Until it
// gives the connection back, the borrower counts as the writer thread.
public sealed partial class DatabaseWriter
{
    private ConnectionUser _user = ConnectionUser.WriterThread;

    private enum ConnectionUser
    {
        Nobody,
        WriterThread,
        Borrower,
    }

    /// <summary>
    /// Runs <paramref name="request"/>, and then commits the requested saves and applies on this thread, which also gets the callbacks.
    /// That blocks for as long as the disk hangs. If the writer thread is busy, the commit is left to it.
    /// </summary>
    public T CommitOnThisThread<T>(Func<T> request)
    {
        if (!TryBorrow())
        {
            return request();
        }

        try
        {
            var result = request();
            CommitBorrowed();
            return result;
        }
        finally
        {
            GiveBack();
        }
    }

    private bool TryBorrow()
    {
        lock (_lock)
        {
            if (_user != ConnectionUser.Nobody || NeedsWriterThread)
            {
                return false;
            }

            _user = ConnectionUser.Borrower;
            return true;
        }
    }

    /// <summary>Whether the writer thread has work, must end, or must watch the time until the next attempt on a full disk.</summary>
    private bool NeedsWriterThread => _stopping || IsFull || HasWork;

    /// <summary>
    /// Large entries, trimming, indexes and checkpoints are left to the writer thread, because the borrower has a reply to send.
    /// </summary>
    private void CommitBorrowed()
    {
        CommitWork work;
        lock (_lock)
        {
            if (_stopping)
            {
                return;
            }

            work = TakeCommitWork();
        }

        CommitWhatFits(work.Saves, IsNextEntryLarge ? 0 : work.ApplyThrough);
        ReportFailure();
    }

    private void GiveBack()
    {
        lock (_lock)
        {
            _user = ConnectionUser.Nobody;
            if (NeedsWriterThread)
            {
                Monitor.Pulse(_lock);
            }
        }
    }
}
