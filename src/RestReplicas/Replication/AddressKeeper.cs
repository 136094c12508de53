using System.Threading.Channels;
using RestReplicas.Replication.Addresses;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication;

/// <summary>Fetches the other nodes' addresses from the leader, and saves them. That takes time, so the node's loop cannot do it.</summary>
internal sealed class AddressKeeper(Node node, PeerClient peers) : BackgroundService
{
    /// <summary>The longest pause. Nothing tells a follower that a learner has left, or that an announcement has missed it.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(capacity: 1);

    /// <summary>Limits the wait for a save, because the disk may hang.</summary>
    public override Task StopAsync(CancellationToken cancellationToken) =>
        Task.WhenAny(base.StopAsync(cancellationToken), Task.Delay(TimeLimit, CancellationToken.None));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        node.MembersChanged += Wake;
        peers.AddressLearned += Wake;
        Save();
        while (!stoppingToken.IsCancellationRequested)
        {
            node.UpdateAddresses(await FetchLeaderStatus(stoppingToken));
            VotersSetting.Check(node.Status, node.KnownPeers, node.Warnings);
            await WaitForChange(stoppingToken);
            Save();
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

    private async Task<PeerStatus?> FetchLeaderStatus(CancellationToken stopping)
    {
        if (node.Status is not { LeaderElsewhere: not null, View: { Configuration: not null, Leader: { } leader } })
        {
            return null;
        }

        try
        {
            return await peers.GetStatus(leader, TimeLimit, stopping);
        }
        catch (OperationCanceledException)
        {
            return null; // the host might treat an exception as a failure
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
            node.Warnings.Set(Topics.Addresses, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var diagnostic = new Diagnostic(
                $"This node cannot save the other nodes' addresses, and keeps trying: {e.Message.TrimEnd('.')}.",
                "After a restart, it may know only those in Cluster:Voters. "
                + "Check the disk's free space and the data directory's permissions.");
            node.Warnings.Set(Topics.Addresses, diagnostic);
        }
    }
}
