using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Replication;

// Replaces the database with a copy that has no unused pages. To the cluster, that is a restart of this node.
public sealed partial class Node
{
    /// <summary>
    /// Compacts the database. The task ends when the copy is current. Throws the error of a failed copy; the old database then stays in
    /// use.
    /// </summary>
    /// <param name="expectedBytes">See <see cref="DatabaseCopy.ExpectedBytes"/>.</param>
    /// <returns>False if nothing was done, because the node is stopping, or restarting from its database.</returns>
    internal Task<bool> Compact(CopyRun run, long expectedBytes)
    {
        var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        return Post(Start) ? done.Task : Task.FromResult(false);

        void Start()
        {
            if (_replica is null || _draining || LostFile is not null)
            {
                done.SetResult(false);
                return;
            }

            SwitchDatabase("it compacts its database", Copy);
        }

        void Copy()
        {
            try
            {
                _directory.MakeRoomFor(expectedBytes);
                _directory.Compact(run, expectedBytes, ArchivedThrough);
                done.SetResult(true);
            }
            catch (Exception e)
            {
                done.SetException(e);
                throw;
            }
        }
    }
}
