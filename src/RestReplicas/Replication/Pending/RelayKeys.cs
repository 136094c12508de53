using RestReplicas.Replication.Status;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication.Pending;

/// <summary>
/// Keeps relays working after clocks were ahead (PROTOCOL.md, The life of a write). A relay's new key then seems older than keys that have
/// expired, and its write would be refused. So such a key counts as a client's.
/// </summary>
internal static class RelayKeys
{
    /// <summary>The longest time for which a relay repeats a request.</summary>
    private static readonly TimeSpan MaxRetryTime = TimeSpan.FromMinutes(1);

    /// <summary>Returns the command to propose; null if the relay must repeat it, because only a serving leader knows the keys.</summary>
    public static Command? Repair(Command command, ReplicaView view, DatabaseWriter? store)
    {
        if (command.Key is not { Hash.IsRelays: true } key || view.Ahead < NodeStatus.MaxAhead)
        {
            return command;
        }

        if (!view.Serving)
        {
            return null;
        }

        var timeOfClocks = view.Time.At(NodeClock.Elapsed) - view.Ahead.TotalMilliseconds;
        var isNew = timeOfClocks - key.Hash.MadeAt < MaxRetryTime.TotalMilliseconds;
        return isNew && store?.IsExpiredByClockSkew(key) == true ? command with { Key = new IdempotencyKey(key.Hash.AsClients) } : command;
    }
}
