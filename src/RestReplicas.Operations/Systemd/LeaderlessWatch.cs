using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Notices that a cluster elects nobody although all voters respond. No wait helps then, and a restart costs nothing.</summary>
internal sealed class LeaderlessWatch(TimeProvider time)
{
    public const string Finding = "All voters respond, and none has led for 30 seconds.";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private long? _since;

    public bool HasLasted { get; private set; }

    /// <summary>A silent minority does not reset the time, because a voter's status may be late now and then.</summary>
    /// <param name="state">Null if the node gave no status.</param>
    public void Record(ClusterBody? state)
    {
        var isLeaderless = state is { IsLeaderless: true };
        if (isLeaderless)
        {
            _since ??= time.GetTimestamp();
        }
        else if (state is not { Leader: null, Quorum: true })
        {
            _since = null;
        }

        HasLasted = isLeaderless && time.GetElapsedTime(_since!.Value) >= Limit;
    }
}
