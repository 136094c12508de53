using System.Threading.Channels;
using RestReplicas.Peers;
using RestReplicas.Replication.Addresses;

namespace RestReplicas.Replication;

/// <summary>Fetches the other nodes' addresses from the leader, and saves them. That takes time, so the node's loop cannot do it.</summary>
internal sealed class AddressKeeper(Node node, PeerClient peers) : BackgroundService
{
    private const string Topic = "addresses";

    /// <summary>The longest pause. Nothing tells a follower that a learner has left, or that an announcement has missed it.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(capacity: 1);

    /// <summary>Limits the wait for a save, because the disk may hang.</summary>
    public override Task StopAsync(CancellationToken cancellationToken) =>
        Task.WhenAny(base.StopAsync(cancellationToken), Task.Delay(TimeLimit, CancellationToken.None));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        node.MembersChanged = Wake;
        peers.AddressLearned = Wake;
        while (!stoppingToken.IsCancellationRequested)
        {
            Save();
            await Refresh(stoppingToken);
            node.Warnings.Set(VotersSetting.Topic, VotersSetting.FindProblem(node.Status, node.KnownPeers));
            await WaitForChange(stoppingToken);
        }
    }

    private void Wake() => _changes.Writer.TryWrite(true);

    private async Task WaitForChange(CancellationToken stopping)
    {
        using var pause = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        pause.CancelAfter(Interval);
        await using var registration = pause.Token.Register(Wake);
        await _changes.Reader.ReadAsync(CancellationToken.None);
    }

    private async Task Refresh(CancellationToken stopping)
    {
        var view = node.Status.View;
        if (view.Role == Role.Leader)
        {
            node.ForgetDeparted();
        }
        else if (view is { LeaderHeard: true, Leader: { } leader })
        {
            await FetchFrom(leader, stopping);
        }
    }

    private async Task FetchFrom(NodeName leader, CancellationToken stopping)
    {
        try
        {
            if (await peers.GetStatus(leader, TimeLimit, stopping) is { } status)
            {
                node.RecordLeaderStatus(status);
            }
        }
        catch (OperationCanceledException)
        {
            // The loop ends without an exception, which the host might treat as a failure.
        }
    }

    private void Save()
    {
        if (node.Status is not { View.Configuration.Cluster: var cluster, Disk: var disk })
        {
            return;
        }

        try
        {
            node.AddressFile.Update(cluster, disk, [.. peers.LearnedAddresses]);
            node.Warnings.Set(Topic, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            node.Warnings.Set(
                Topic,
                $"This node cannot save the other nodes' addresses, and keeps trying: {e.Message.TrimEnd('.')}. After a restart, it may "
                + "know only those in Cluster:Voters. Check the disk's free space and the data directory's permissions.");
        }
    }
}
