using static RestReplicas.Tests.Storage.StoreWorld;
using static SQLitePCL.raw;

namespace RestReplicas.Tests.Storage.History;

[Tier(Tier.Full)]
public sealed class ManyForgottenTests
{
    private const int Marks = 3000;

    [Fact]
    public async Task Removing_a_forgotten_version_does_not_read_the_marks_of_all_others()
    {
        using var world = await AtLevel(ClusterLevel.Newest);
        world.Tamper($"""
            WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers LIMIT {Marks})
            INSERT INTO forgotten SELECT n, 0 FROM numbers
            """);
        world.Storage.Dispose();
        world.OpenStore(start: false);
        var thousandsOfSteps = 0;
        sqlite3_progress_handler(world.WriterConnection.Handle, 1000, _ => Count(), null);

        world.Start();
        await Eventually.Holds(() => world.Query("SELECT count(*) FROM forgotten") is [0]);

        Assert.InRange(Volatile.Read(ref thousandsOfSteps), 1, Marks);

        int Count()
        {
            Interlocked.Increment(ref thousandsOfSteps);
            return SQLITE_OK;
        }
    }
}
