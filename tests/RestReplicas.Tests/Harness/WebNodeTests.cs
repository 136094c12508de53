using Microsoft.Extensions.Hosting;
using RestReplicas.Backups.Schedule;

namespace RestReplicas.Tests.Harness;

public sealed class WebNodeTests : FolderTest
{
    [Fact]
    public async Task Killed_nodes_begin_no_graceful_stop()
    {
        await using var cluster = await WebCluster.Start(3);
        var nodes = cluster.Nodes.ToList();
        var lifetimes = nodes.ConvertAll(node => node.Services.GetRequiredService<IHostApplicationLifetime>());

        await Task.WhenAll(nodes.Select(node => cluster.Kill(node.Name)));
        Assert.All(lifetimes, lifetime => Assert.False(lifetime.ApplicationStopping.IsCancellationRequested));
    }

    /// <summary>A backup is held until the node has released its directory, which is the last step of the host's disposal.</summary>
    [Fact]
    public async Task A_killed_node_has_ended_the_backup_that_it_was_making()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        await using var node = await WebNode.StartAlone(Folder, ("Backups:To", backups), ("Backups:Every", "00:00:01"));
        var schedule = node.Services.GetRequiredService<ScheduledBackups>();
        using var copy = new HeldCopy(node.Data);
        await node.Write("a");
        await copy.Reached;

        var hasEndedAtDisposal = Kill();
        await Eventually.Holds(() => IsUnlocked(node.Data.Root));
        await Task.WhenAny(hasEndedAtDisposal, Eventually.HoldFaultFor(TimeSpan.FromMilliseconds(200)));
        copy.Dispose();

        Assert.True(await hasEndedAtDisposal);

        async Task<bool> Kill()
        {
            await Task.Run(() => node.DisposeAsync().AsTask());
            return schedule.ExecuteTask!.IsCompleted;
        }
    }

    private static bool IsUnlocked(string directory)
    {
        try
        {
            File.OpenRead(Path.Combine(directory, "lock")).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
