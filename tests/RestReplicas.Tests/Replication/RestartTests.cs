using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

/// <summary>After a failed save a node starts again from its database. Whoever waits gets an answer from what that holds.</summary>
[Tier(Tier.Full)]
public sealed class RestartTests : FolderTest
{
    /// <summary>A time limit that no request should reach.</summary>
    private static readonly TimeSpan Limit = Eventually.Limit * 2;

    [Fact]
    public async Task Writes_in_flight_during_a_storage_failure_are_answered_with_their_true_outcome()
    {
        await using var node = await WebNode.StartAlone(Folder);
        using var enough = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 64).Select(client => Task.Run(async () =>
        {
            for (var i = 0; !enough.IsCancellationRequested; i++)
            {
                var id = $"{client}-{i}";
                var result = await node.Write(id);
                Assert.Equal(result is WriteResult.Applied ? "{}" : null, node.Body(id));
            }
        })).ToList();
        await node.Until(status => status.Applied.Index > 1000);

        node.Node.Post(() => node.Node.OnStoreFailed(new IOException("The disk fails.")));

        await node.Until(status => status.LastError is not null);
        await node.Until(status => status.Leads);
        await enough.CancelAsync();
        await Task.WhenAll(clients).WaitAsync(Eventually.Limit, Cancelled);
    }

    [Fact]
    public async Task Requests_time_out_while_the_disk_hangs_during_a_restart()
    {
        await using var node = await WebNode.StartAlone(Folder);
        using var resumed = new ManualResetEventSlim();
        var hangs = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Data.Copies.FreeBytes = () =>
        {
            hangs.TrySetResult();
            resumed.Wait(Limit);
            return long.MaxValue;
        };

        try
        {
            _ = Task.Run(() => node.Node.Post(() => node.Node.OnStoreFailed(new IOException("The disk fails."))), Cancelled);
            await hangs.Task.WaitAsync(Eventually.Limit, Cancelled);
            var read = node.Node.ConfirmRead(TimeSpan.FromMilliseconds(10), Cancelled);

            Assert.Null(await read.WaitAsync(Eventually.Limit, Cancelled));
            Assert.IsType<WriteResult.NotLeader>(await node.Write("a"));
        }
        finally
        {
            resumed.Set();
        }

        await node.Until(status => status.Leads);
    }

    /// <summary>Its next start would meet the same, or finds out which database counts. So the supervisor must see it.</summary>
    [Theory]
    [InlineData(true, "a rule")]
    [InlineData(false, "'current'")]
    public async Task A_broken_invariant_or_an_unrecoverable_storage_failure_stops_the_process_with_exit_code_70(
        bool isFound, string broken)
    {
        await using var node = await WebNode.StartAlone(Folder);
        var (ended, current) = (node.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping, Path.Combine(node.Data.Root, "current"));
        File.Delete(current);
        Directory.CreateDirectory(current); // so that no other database can take the place of one that fails

        node.Node.Post(() => node.Node.OnStoreFailed(isFound ? new InvariantBrokenException("a rule") : new SqliteException("The disk fails.", SQLitePCL.raw.SQLITE_IOERR)));

        await Eventually.Holds(() => node.Status.LastError.ContainsAll("broken", broken) && !node.Status.Leads);
        Assert.Equal((true, 70), (ended.IsCancellationRequested, Environment.ExitCode));
        Environment.ExitCode = 0;
        Assert.IsType<WriteResult.NotLeader>(await node.Write("a"));
    }

    [Fact]
    public async Task Linearizable_reads_on_a_follower_keep_succeeding_across_a_storage_failure()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var follower = cluster.Nodes.First(node => node != leader);
        using var enough = new CancellationTokenSource();
        var confirmed = 0;
        var clients = Enumerable.Range(0, 8).Select(_ => Task.Run(async () =>
        {
            while (!enough.IsCancellationRequested)
            {
                Assert.NotNull(await follower.Node.ConfirmRead(Limit, Cancelled));
                Interlocked.Increment(ref confirmed);
            }
        })).ToList();
        await Eventually.Holds(() => Volatile.Read(ref confirmed) > 100);

        follower.Node.Post(() => follower.Node.OnStoreFailed(new IOException("The disk fails.")));
        await follower.Until(status => status.LastError is not null);
        var before = Volatile.Read(ref confirmed);

        await Eventually.Holds(() => Volatile.Read(ref confirmed) > before + 100);
        await enough.CancelAsync();
        await Task.WhenAll(clients).WaitAsync(Eventually.Limit, Cancelled);
    }
}
