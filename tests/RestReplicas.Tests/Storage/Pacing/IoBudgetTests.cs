using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

public sealed class IoBudgetTests
{
    [Fact]
    public void Background_work_leaves_room_in_the_WAL_for_a_long_query_and_clients_do_not_wait_for_it()
    {
        const int StepBytes = 400_000;
        var budget = new IoBudget();
        var tick = TimeSpan.FromMilliseconds(5);
        var room = 128L << 20;
        var steps = 0;
        for (var left = TimeSpan.FromSeconds(60); left > TimeSpan.Zero; left -= tick)
        {
            budget.Advance(tick, new CheckpointOutlook(IsCopying: false, Done: 0, Left: 0, room, QueryTime: left));
            budget.Charge(IoWork.LargeWrites, new IoCost(Operations: 1000, WalBytes: 1 << 20));
            Assert.False(budget.Overdrawn.HasFlag(IoWork.LargeWrites));
            if (!budget.Overdrawn.HasFlag(IoWork.BackgroundWrites))
            {
                budget.Charge(IoWork.BackgroundWrites, new IoCost(Operations: 200, StepBytes));
                room -= StepBytes;
                steps += left > TimeSpan.FromSeconds(30) ? 1 : 0;
            }

            Assert.True(room > -StepBytes, $"Steps go on in a full WAL, {left} before the query's end.");
        }

        Assert.InRange(steps, 30, 160);
    }

    [Fact]
    public void Beside_a_copy_writes_spread_the_free_space_over_its_time_and_users_do_not_wait()
    {
        const long Room = 500 << 20;
        var user = new IoCost(Operations: 2, WalBytes: 10_000);
        var batch = new IoCost(Operations: 1000, WalBytes: 3 << 20);
        var budget = new IoBudget();
        var tick = TimeSpan.FromMilliseconds(10);
        var room = Room;
        for (var left = TimeSpan.FromSeconds(100); left > TimeSpan.Zero; left -= tick)
        {
            budget.Advance(tick, checkpoint: null, new CopyOutlook(left, room));
            Assert.False(budget.Overdrawn.HasFlag(IoWork.SmallWrites));
            Write(IoWork.SmallWrites, user);
            if (!budget.Overdrawn.HasFlag(IoWork.LargeWrites))
            {
                Write(IoWork.LargeWrites, batch);
            }
        }

        Assert.InRange(room, 0, Room / 4);

        void Write(IoWork kind, IoCost cost)
        {
            budget.Charge(kind, cost);
            room -= cost.WalBytes;
        }
    }

    [Fact]
    public void A_follower_delays_entries_only_beyond_a_second_of_debt_and_the_end_of_the_checkpoint_forgives_it()
    {
        var budget = new IoBudget();
        budget.Advance(TimeSpan.Zero, new CheckpointOutlook(IsCopying: true, Done: 0, Left: 10_000, WalRoom: 1 << 30, QueryTime: default));
        budget.Charge(IoWork.LargeWrites, new IoCost(Operations: 1400, WalBytes: 0));
        Assert.Equal((IoWork.LargeWrites, false), (budget.Overdrawn, budget.DelaysFollower));

        budget.Charge(IoWork.SmallWrites, new IoCost(Operations: 200, WalBytes: 0));
        Assert.Equal((IoWork.LargeWrites, true), (budget.Overdrawn, budget.DelaysFollower));

        budget.Advance(TimeSpan.Zero, checkpoint: null);
        Assert.Equal((IoWork.None, false), (budget.Overdrawn, budget.DelaysFollower));
    }
}
