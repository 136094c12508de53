using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Writer;

/// <summary>Work that is ready does not wait while a large entry is applied.</summary>
[Tier(Tier.Full)]
public sealed class LargeEntryTests : StoreTest
{
    private static readonly string LargeBody = $$"""{"text":"{{new string('x', 50_000)}}"}""";

    [Fact]
    public async Task A_small_entry_is_reported_before_the_large_one_behind_it_is_applied()
    {
        var runs = new ConcurrentQueue<long[]>();
        World.Close();
        World.Open(start: false);
        World.Storage.Start(new()
        {
            Report = _ => { },
            Applied = (entries, _) => runs.Enqueue([.. entries.Select(entry => entry.Position.Index)]),
            Failed = _ => { },
        });

        // Several pairs, because the time limit may end the first transactions.
        for (var index = 2; index <= 10; index += 2)
        {
            World.Enqueue(null, null, CommandEntry(1, index - 1, Put("small")), CommandEntry(1, index, Put("large", LargeBody)));
            World.Storage.Apply(index);
            await Eventually.Holds(() => runs.Sum(run => run.Length) == index);
        }

        Assert.Equal(10, runs.Count);
    }

    [Fact]
    public async Task A_save_is_reported_before_a_large_entry_is_applied()
    {
        var largeBodyAtSave = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        World.Close();
        World.Open(start: false);
        var first = World.Enqueue(null, null, CommandEntry(1, 1, Put("large", LargeBody)));
        World.Storage.Start(new() { Report = OnReport, Applied = (_, _) => { }, Failed = _ => { } });

        Assert.Null(await largeBodyAtSave.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
        await Eventually.Holds(() => World.Body("large") == LargeBody);

        // On the writer's thread, so that it finds the second save and the commit of the first together.
        void OnReport(Input input)
        {
            if (input == new Saved(first))
            {
                World.Enqueue(null, null, CommandEntry(1, 2, Put("small")));
                World.Storage.Apply(1);
            }
            else if (input is Saved)
            {
                largeBodyAtSave.TrySetResult(World.Body("large"));
            }
        }
    }
}
