using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary>An update, a patch or a batch is one write, also for a document in an earlier form.</summary>
[Collection(OutsideClients.Name)]
public sealed class SingleWriteTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task A_batch_that_fails_has_stored_no_initial_value()
    {
        var accounts = await Given<Account>("{}", "{}");
        var batch = Store.CreateBatch()
            .Modify(accounts, "0", u => u.Increment(a => a.Credits, -1))
            .Patch(accounts, "1", patch => patch.Increment(a => a.Credits, -1))
            .Check(accounts, "missing", "*");

        Assert.Equal("precondition-failed", await ProblemOf(batch.ExecuteAsync(cancellationToken: Cancelled)));

        Assert.Equal(["{}", "{}"], await Stored());
    }

    [Theory]
    [InlineData("id")]
    [InlineData("first")]
    [InlineData("all")]
    [InlineData("batch")]
    public async Task Initial_values_nulls_and_other_spellings_make_one_change(string way)
    {
        var offers = await Given<Offer>("""{"lowest":null,"Views":7}""");
        var since = (await offers.GetAsync("0", default, Cancelled))!.Version;
        static void Change(UpdateBuilder<Offer> u) => u.Min(o => o.Lowest, 5).Increment(o => o.Views, 1).Increment(o => o.Credits, -1);

        await (way switch
        {
            "id" => offers.ModifyAsync("0", Change, cancellationToken: Cancelled),
            "first" => offers.Query().ModifyFirstAsync(Change, cancellationToken: Cancelled),
            "all" => offers.Query().ModifyAsync(Change, all: true, null, Cancelled),
            _ => (Task)Store.CreateBatch().ModifyIf(offers, "0", o => o.Views == 7, Change).ExecuteAsync(cancellationToken: Cancelled),
        });

        var first = await offers.ChangesAsync(since, Cancelled).FirstAsync(Cancelled);
        Assert.Equal(new(Lowest: 5, Views: 8, Credits: 99), first.Value);
        Assert.Equal(["""{"views":8,"credits":99,"lowest":5}"""], await Stored());
    }

    [Fact]
    public async Task The_undo_of_a_patch_by_query_restores_the_earlier_form()
    {
        var offers = await Given<Offer>("""{"Views":7}""");

        var result = await offers.Query()
            .PatchAsync(patch => patch.Increment(o => o.Views, 1).Increment(o => o.Credits, 1), all: true, null, Cancelled);
        Assert.Equal(["""{"views":8,"credits":101}"""], await Stored());

        await offers.UndoAsync(result.Request!, cancellationToken: Cancelled);
        Assert.Equal(["""{"Views":7}"""], await Stored());
    }

    [Fact]
    public async Task An_upsert_by_a_unique_value_in_a_batch_starts_from_the_initial_value()
    {
        var offers = Store.Collection<Offer>(Name);
        await offers.PutIndexAsync("views", o => o.Views, unique: true, cancellationToken: Cancelled);
        var batch = Store.CreateBatch().Upsert(offers, o => o.Views == 3, u => u.Increment(o => o.Credits, -1));

        await batch.ExecuteAsync(cancellationToken: Cancelled);
        await batch.ExecuteAsync(cancellationToken: Cancelled);

        Assert.Equal(["""{"credits":98,"views":3}"""], await Stored());
    }

    private sealed record Offer(int? Lowest, int Views, int Credits = 100);
}
