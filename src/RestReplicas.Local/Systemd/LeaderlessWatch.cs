using RestReplicas.Local.Connections;

namespace RestReplicas.Local.Systemd;

/// <summary>Notices that a cluster elects nobody although all voters respond. No wait helps then, and a restart costs nothing.</summary>
internal sealed class LeaderlessWatch(TimeProvider time)
{
    public const string Finding = "All voters respond, and none has led for 30 seconds.";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private long? _since;

    public bool HasLasted => _since is { } since && time.GetElapsedTime(since) >= Limit;

    /// <param name="state">Null if the node gave no status.</param>
    public void Record(ClusterState? state) => _since = state is { IsLeaderless: true } ? _since ?? time.GetTimestamp() : null;
}
