using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Subscriptions;

/// <summary>
/// The invariant: a document's changes take effect exactly once and in order, from the version that the subscription has first met. Random
/// writes, failures and changes of the instance happen between the handler's calls, during the listing and after it.
/// </summary>
[Collection(KeyedNodeClients.Name)]
[Tier(Tier.Full)]
public sealed class ExactlyOnceProperties(KeyedNode node) : SubscriptionTest(node.CreateStore())
{
    private const int Ids = 300;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task The_journal_has_each_change_once_and_in_order_whatever_happens_between_two_changes(int seed)
    {
        var random = new Random(seed);
        var start = await Store.GetPositionAsync(Cancelled);
        await Put(0, Enumerable.Range(0, Ids).Where(_ => random.Next(5) > 0).Select(IdOf));
        for (var round = 1; round <= 30; round++)
        {
            var callsLeft = random.Next(1, 25);
            var subscription = Subscribe((_, _) => --callsLeft < 0 ? throw new FormatException() : Task.CompletedTask);
            await WriteAtRandom(random, round);
            await Put(round, "z");
            await Eventually.Holds(async () => subscription.Error is not null || await HasHandled(round));
            await subscription.DisposeAsync();
        }

        Subscribe();
        await Eventually.Holds(AreAllDeletionsReported);
        await Put(-1, "z");
        await Eventually.Holds(() => HasHandled(-1));

        var log = await Items.ChangesAsync(start, Cancelled).TakeWhile(change => change.Value?.Number != -1).ToListAsync(Cancelled);
        await AssertInvariant(log);
    }

    private static string IdOf(int number) => $"d{number:D3}";

    private async Task<bool> HasHandled(int marker) =>
        (await ReadJournal()).Any(line => line.EndsWith($" z {marker}", StringComparison.Ordinal));

    private async Task<bool> AreAllDeletionsReported()
    {
        var answer = await Store.GetChanges(Items.Name, "now", TimeSpan.Zero, Cancelled);
        return answer.Read(Client.Json.WireFormat.Default.ChangePage).Emptied is [];
    }

    private async Task WriteAtRandom(Random random, int round)
    {
        await Put(round, Enumerable.Range(0, random.Next(1, 12)).Select(_ => IdOf(random.Next(Ids))).Distinct().ToList());
        await Items.DeleteAsync(IdOf(random.Next(Ids)), cancellationToken: Cancelled);
        if (random.Next(25) == 0)
        {
            await Delete("?all=true");
        }
    }

    private async Task AssertInvariant(List<Change<Item>> log)
    {
        var journal = (await ReadJournal())[..^1].Select(line => line.Split(' ')).ToList();
        var existing = await Items.ListAsync(cancellationToken: Cancelled).Select(item => item.Id).ToListAsync(Cancelled);
        var followed = new List<(int InJournal, int InLog)>();
        foreach (var changes in log.Index().GroupBy(change => change.Item.Id).Where(changes => changes.Key != "z"))
        {
            var lines = journal.Index().Where(line => line.Item[1] == changes.Key).ToList();
            var last = changes.TakeLast(lines.Count).ToList();
            var numbers = lines.Select(line => line.Item.ElementAtOrDefault(2) ?? "");
            Assert.Equal(last.Select(change => $"{change.Item.Value?.Number}"), numbers);
            Assert.True(lines is [] ? !existing.Contains(changes.Key) : lines[0].Item[0] != "Replaced", $"{changes.Key} has no beginning.");
            followed.AddRange(lines.Zip(last, (line, change) => (line.Index, change.Index)).Skip(1));
        }

        Assert.Equal(followed.OrderBy(change => change.InLog), followed.OrderBy(change => change.InJournal));
    }
}
