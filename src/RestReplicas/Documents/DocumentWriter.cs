using RestReplicas.Documents.Patches;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage;
using RestReplicas.Storage.Past;

namespace RestReplicas.Documents;

/// <summary>The entry for writes. Every change that a client causes becomes a command in <see cref="Write"/>.</summary>
public sealed class DocumentWriter(Node node, DocumentLocks locks)
{
    /// <summary>
    /// Proposes changes as one command. Returns <see cref="WriteResult.NotLeader"/> immediately if this node does not lead. A write
    /// is not cancelled when its client disconnects, because it may happen anyway: the deadline ends the wait.
    /// </summary>
    public ValueTask<WriteResult> Write(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        var command = new Command(attempt.Key, changes);
        var author = attempt.Caller.Author;
        var isPlain = author is null && attempt.Kind == CommandKind.Plain;
        if (!isPlain && node.Status.View.Level >= ClusterLevel.Authors)
        {
            command = command with { Kind = attempt.Kind, Author = author is null ? default : Encoding.UTF8.GetBytes(author) };
        }

        return node.Write(command, attempt.Acks, attempt.Deadline.Remaining, CancellationToken.None);
    }

    /// <summary>
    /// Computes changes and writes them, until they are applied to the same versions that they were computed from ("The life of a
    /// write" in PROTOCOL.md). It never retries after an unknown outcome.
    /// </summary>
    public async ValueTask<WriteResult> ComputeAndWrite(WriteAttempt attempt, ComputedWrite write, MemoryReserver reserve)
    {
        // Avoids useless work. A node that does not lead would refuse the command anyway.
        if (node.Status is not { Leads: true, Damage: null })
        {
            return new WriteResult.NotLeader();
        }

        // The locks are held until the outcome is known or the time is over.
        using var documentLock = new DocumentLock(locks, write.Locks);
        if (!await documentLock.Take(attempt.Deadline, attempt.Caller.Revoked))
        {
            return new WriteResult.Overloaded();
        }

        try
        {
            WriteResult result;
            do
            {
                var (changes, known) = await write.Compute();
                if (known is not null)
                {
                    return known;
                }

                if (attempt.Deadline.IsOver)
                {
                    return new WriteResult.TooSlow();
                }

                if (!reserve(changes.OfType<Change.Put>().Sum(put => put.Body.Length)))
                {
                    return new WriteResult.Overloaded();
                }

                result = await Write(attempt, changes);
            }
            while (result is WriteResult.Applied { Outcome: Outcome.Stale } && !attempt.Deadline.IsOver);
            return result;
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Message);
            return new WriteResult.NotLeader();
        }
        catch (PatchBudgetException)
        {
            return new WriteResult.TooMuchWork();
        }
        catch (HistoryGoneException e)
        {
            return new WriteResult.HistoryGone(e.First);
        }
    }
}
