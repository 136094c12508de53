namespace RestReplicas.Api.Limits;

/// <summary>Derives how many connections this process can hold from the files that it may open, and from its memory.</summary>
public static class OpenFiles
{
    /// <summary>The number of files that are reserved for SQLite, logs, peers, Redis and the runtime.</summary>
    private const int Room = 256;

    /// <summary>The memory of a connection that waits for a response. A quarter of the memory is for such connections.</summary>
    private const int BytesPerConnection = 16 * 1024;

    /// <param name="forwarding">The maximum number of connections to the leader, for clients that cannot follow a redirect.</param>
    public static int MaxConnections(int forwarding)
    {
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 / BytesPerConnection;
        var files = Processes.MaxOpenFiles() is { } most ? most - Math.Min(Room, most / 4) - Math.Min(forwarding, most / 4) : long.MaxValue;
        return (int)Math.Clamp(Math.Min(memory, files), 16, 1_000_000);
    }

    /// <summary>An eighth of the files that the process may open, from 16 to 1,024: far more than the peers of a cluster need.</summary>
    public static int MaxPeerConnections() => (int)Math.Clamp((Processes.MaxOpenFiles() ?? long.MaxValue) / 8, 16, 1024);
}
