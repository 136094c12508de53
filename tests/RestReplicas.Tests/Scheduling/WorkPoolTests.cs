using RestReplicas.Common;
using RestReplicas.Model.Json;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Scheduling;

public sealed class WorkPoolTests : IDisposable
{
    private const string PoolName = "tested pool";

    private static readonly ClientId Client = ClientId.OfKey("shop");

    private readonly WorkPool _pool = new(PoolName);

    private static Deadline Patient => Deadline.After(Eventually.Limit);

    private static bool IsOnPool => Thread.CurrentThread.Name == PoolName;

    public void Dispose() => _pool.Dispose();

    [Theory]
    [InlineData(WorkBudget.QuickBytes, false)]
    [InlineData(WorkBudget.QuickBytes + 1, true)]
    public async Task Work_moves_to_the_pool_only_if_it_exceeds_the_quick_budget(int bytes, bool moves)
    {
        Assert.Equal(moves, await _pool.Run(Client, Patient, WorkBudget.OfBytes(bytes), budget => ReadAndTell(budget, bytes)));
        Assert.Equal(moves, await _pool.Run(Client, Patient, WorkBudget.OfBytes(bytes), budget => SpendAndTell(budget, bytes)));
    }

    [Fact]
    public async Task Work_that_exceeds_its_budget_on_the_pool_throws_and_frees_its_seat()
    {
        await Assert.ThrowsAsync<WorkBudgetException>(
            async () => await _pool.Run(Client, Patient, WorkBudget.OfBytes(1 << 20), budget => ReadAndTell(budget, 2 << 20)));

        Assert.NotNull(await _pool.Turns.TryTake(Client, _pool.Turns.Seats, TimeSpan.Zero, Cancelled));
    }

    [Fact]
    public async Task Work_whose_deadline_passes_before_its_turn_never_runs()
    {
        var runs = 0;
        using (await _pool.Turns.Take(Client, _pool.Turns.Seats, Cancelled))
        {
            await Assert.ThrowsAsync<NoTurnException>(
                async () => await _pool.Run(Client, Deadline.After(TimeSpan.FromMilliseconds(1)), () => ++runs));
        }

        Assert.Equal(1, await _pool.Run(Client, Deadline.After(TimeSpan.Zero), () => ++runs));
    }

    private static bool ReadAndTell(WorkBudget budget, int bytes)
    {
        budget.Read(bytes);
        return IsOnPool;
    }

    private static bool SpendAndTell(WorkBudget budget, int bytes) => budget.Spend(bytes * WorkBudget.UnitsPerByte) && IsOnPool;
}
