using StackExchange.Redis;

namespace RestReplicas.Replication.Lease;

/// <summary>Errors of a Redis server that responds but refuses: its message, and how to fix the problem.</summary>
internal static class RedisError
{
    /// <summary>The client library may put this before the server's message, especially if the server closed the connection.</summary>
    private const string ErrorPrefix = "SimpleError: ";

    /// <summary>The message of a server that loads its data. The client library may report only the type of this error.</summary>
    private const string Loading = "LOADING Redis is loading the dataset in memory";

    /// <summary>Text that follows the server's message: the script that failed, and advice for programmers.</summary>
    private static readonly string[] Additions = [". script: ", " script: ", ". Verify if ", " but CommandFlags."];

    /// <summary>The server's message. Null if it did not respond at all.</summary>
    public static string? Message(Exception? failure)
    {
        for (var e = failure; e is not null; e = e.InnerException)
        {
            var message = e switch
            {
                RedisServerException => e.Message.Replace(ErrorPrefix, "", StringComparison.Ordinal),
                RedisConnectionException { FailureType: ConnectionFailureType.Loading } => Loading,
                _ => e.Message.StartsWith(ErrorPrefix, StringComparison.Ordinal) ? e.Message[ErrorPrefix.Length..] : null,
            };
            if (message is not null)
            {
                return Additions.Aggregate(message, (text, addition) => text.Split(addition)[0]).TrimEnd('.');
            }
        }

        return null;
    }

    /// <param name="lease">The prefix of the keys and channels that the lease and warmups use.</param>
    public static string Remedy(string message, string lease) => message.Split(' ')[0] switch
    {
        "OOM" => "Raise its maxmemory, or let it evict keys.",
        "READONLY" => "It is a replica: name its master in Lease:Redis. If that name is moving in a failover, this node follows it.",
        "MISCONF" => "Its log says why it cannot save; the lease needs no saving ('CONFIG SET stop-writes-on-bgsave-error no').",
        "NOPERM" or "ERR" when Has(message, "command") && (Has(message, "permission") || Has(message, "user")) =>
            "Allow its user the commands of the lease, which include scripts ('ACL SETUSER … +@all').",
        "ERR" when Has(message, "DB index") || Has(message, "SELECT") => "Name a database that it has in Lease:Redis, or none.",
        "NOPERM" => $"Allow its user the keys and the channels '{lease}*' ('ACL SETUSER … ~{lease}* &{lease}*').",
        "NOAUTH" or "WRONGPASS" => "Put its password (and user=…) into Lease:Redis.",
        "DENIED" => "Give it a password ('requirepass', and password=… in Lease:Redis), or turn 'protected-mode' off in a private network.",
        "LOADING" => "It is still reading its data, and will serve when it has.",
        "MOVED" or "CLUSTERDOWN" or "Key" =>
            "Its Redis Cluster is down, or this node does not reach all members. Repair that, or name another server in Lease:Redis.",
        _ => "Fix that server, or name another one in Lease:Redis.",
    };

    private static bool Has(string message, string part) => message.Contains(part, StringComparison.Ordinal);
}
