using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Writer;

/// <summary>Commits on another thread than the store's own.</summary>
[Tier(Tier.Full)]
public sealed class BorrowedCommitTests : StoreTest
{
    private long _index;

    [Fact]
    public async Task An_idle_store_saves_on_the_calling_thread()
    {
        var savers = new ConcurrentDictionary<long, Thread>();
        World.Close();
        World.Open(start: false);
        World.Storage.Start(new() { Report = Record, Applied = (_, _) => { }, Failed = _ => { } });

        await Eventually.Holds(() => savers.GetValueOrDefault(World.Storage.CommitOnThisThread(Write)) == Thread.CurrentThread);

        void Record(Input input)
        {
            if (input is Saved saved)
            {
                savers[saved.Ticket] = Thread.CurrentThread;
            }
        }
    }

    [Fact]
    public async Task Entries_are_applied_once_and_in_order_whichever_thread_commits_them()
    {
        var random = new Random(7);
        while (_index < 500)
        {
            var ticket = random.Next(3) == 0 ? Write() : World.Storage.CommitOnThisThread(Write);
            if (random.Next(20) == 0)
            {
                await World.WaitUntilSaved(ticket);
            }
        }

        await Eventually.Holds(() => World.Applied.Count >= 500);
        Assert.Equal(Enumerable.Range(1, 500), World.Applied.Select(entry => (int)entry.Position.Index));
    }

    [Fact]
    public async Task The_WAL_stays_bounded_if_only_a_borrower_commits()
    {
        World = new(new() { CheckpointBytes = 1 << 20, MaxWalBytes = 2 << 20 }, isChecked: false);
        var body = $$"""{"text":"{{new string('x', 100_000)}}"}""";
        while (_index < 100)
        {
            await World.WaitForBudget();
            var entry = CommandEntry(1, ++_index, Put("a", body));
            await World.WaitUntilSaved(World.Storage.CommitOnThisThread(() => World.Enqueue(null, null, entry)));
        }

        Assert.InRange(new FileInfo($"{World.Data.Database}-wal").Length, 1, 5 << 20);
    }

    private long Write()
    {
        var ticket = World.Enqueue(null, null, CommandEntry(1, ++_index, Put("a")));
        World.Storage.Apply(_index);
        return ticket;
    }
}
