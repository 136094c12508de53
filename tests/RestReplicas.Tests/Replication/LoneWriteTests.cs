using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

/// <summary>The store's thread answers a lone write, and does no other work of a client.</summary>
public sealed class LoneWriteTests : FolderTest
{
    private const string StoreThread = "storage";

    [Fact]
    public async Task The_stores_thread_answers_a_small_lone_write()
    {
        var node = Own(await WebNode.StartAlone(Folder));

        await Eventually.Holds(async () => await AnsweringThread(node, bytes: 10, onlyResponds: true) == StoreThread);
    }

    [Theory]
    [InlineData(20_000, true)]
    [InlineData(10, false)]
    public async Task A_large_write_or_one_with_further_work_continues_on_another_thread(int bytes, bool onlyResponds)
    {
        var node = Own(await WebNode.StartAlone(Folder));

        for (var i = 0; i < 20; i++)
        {
            Assert.NotEqual(StoreThread, await AnsweringThread(node, bytes, onlyResponds));
        }
    }

    [Fact]
    public async Task A_request_that_begins_outside_the_thread_pool_moves_to_it()
    {
        await using var connection = new DefaultConnectionContext();
        var context = new DefaultHttpContext();
        context.Features.Set(new OpenConnection(connection));
        var ranOnPool = false;

        await await Task.Factory.StartNew(Serve, Cancelled, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Assert.True(ranOnPool);

        Task Serve() => OpenConnection.Track(context, _ =>
        {
            ranOnPool = Thread.CurrentThread.IsThreadPoolThread;
            return Task.CompletedTask;
        });
    }

    private static Task<string?> AnsweringThread(WebNode node, int bytes, bool onlyResponds)
    {
        const TaskContinuationOptions OnlyThisInline =
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.RunContinuationsAsynchronously;
        var put = WebNode.Put("a", $$"""{"text":"{{new string('x', bytes)}}"}""");
        var (write, _) = node.Node.Queue(put, Acks.Majority, Eventually.Limit, earlier: null, onlyResponds: onlyResponds);
        return write!.Answer.ContinueWith(_ => Thread.CurrentThread.Name, Cancelled, OnlyThisInline, TaskScheduler.Default);
    }
}
