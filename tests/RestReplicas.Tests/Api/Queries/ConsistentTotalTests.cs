namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public sealed class ConsistentTotalTests : FolderTest
{
    private const int Accounts = 20_000;
    private const int Balance = 100;
    private const int Rounds = 8;

    /// <summary>Makes the accounts about 18 MB, so that a query needs many turns.</summary>
    private static readonly string Note = new('x', 900);

    private int _transfers;

    [Fact]
    public async Task A_total_is_that_of_one_state_while_batches_move_amounts_between_documents()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("accounts", Enumerable.Repeat(Account(Balance), Accounts), "balance");

        var reading = CheckTotals(node);
        await Task.WhenAll(reading, Transfer(node, reading));
    }

    private static string Account(int balance) => $$"""{"note":"{{Note}}","balance":{{balance}}}""";

    private static string Put(int number, int balance) =>
        $$"""{"op":"put","collection":"accounts","id":"{{number:D5}}","document":{{Account(balance)}}}""";

    /// <summary>Reads totals until enough of them have overlapped with a transfer.</summary>
    private Task CheckTotals(WebNode node)
    {
        var overlaps = 0;
        return Eventually.Holds(async () =>
        {
            var before = Volatile.Read(ref _transfers);
            var filter = overlaps % 2 == 0 ? "" : "&balance[gt]=-1000000000";
            var page = await node.GetQuery($"accounts/_summary?sum=balance{filter}");
            Assert.Null(page.Field("next"));
            Assert.Equal(Accounts, Assert.Single(page.PageItems()).GetProperty("count").GetInt32());
            Assert.Equal(Accounts * Balance, page.PageItems().SumOfTotals("balance"));
            if (Volatile.Read(ref _transfers) > before)
            {
                overlaps++;
            }

            return overlaps == Rounds;
        });
    }

    /// <summary>Moves amounts from the first accounts to the last, so that the errors of a mixed state cannot cancel each other.</summary>
    private async Task Transfer(WebNode node, Task reading)
    {
        for (var amount = 1; !reading.IsCompleted; amount++)
        {
            var payer = amount % 100;
            var operations = $"{Put(payer, Balance - amount)},{Put(Accounts - 1 - payer, Balance + amount)}";
            (await node.Post("/v1/_batch", $$"""{"operations":[{{operations}}]}""")).Is(200);
            Interlocked.Increment(ref _transfers);
        }
    }
}
