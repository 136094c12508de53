using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;
using RestReplicas.Testing;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

[Collection(OutsideClients.Name)]
public sealed class ManyPutTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private ReplicaCollection<Item> Items => Store.Collection<Item>(Name);

    [Fact]
    public async Task More_documents_and_more_bytes_than_a_batch_takes_are_stored_and_the_later_of_two_wins()
    {
        var large = Enumerable.Range(0, 12).Select(number => new Item(number, new('x', 500_000)));

        var count = await Items.PutManyAsync(Numbered(2500).Concat(large).Append(new(11, "last")), IdOf, Cancelled);

        Assert.Equal((2513, 2500), (count, await Items.Query().CountAsync(Cancelled)));
        Assert.Equal("last", (await Items.GetAsync("11", default, Cancelled))!.Value.Text);
    }

    [Fact]
    public async Task A_refusal_says_how_many_are_stored_and_names_the_document()
    {
        await Items.PutIndexAsync("text", i => i.Text, unique: true, cancellationToken: Cancelled);

        var put = Items.PutManyAsync(Numbered(1200).Append(new(1200, "7")), IdOf, Cancelled);

        var error = await Assert.ThrowsAsync<IncompletePutException>(() => put);
        Assert.Equal((1000, "1200", "not-unique", WriteOutcome.Applied), (error.Stored, error.Id, error.Problem, error.Outcome));
        Assert.Equal(1000, await Items.Query().CountAsync(Cancelled));
    }

    [Fact]
    public async Task A_failure_of_the_sequence_says_how_many_are_stored()
    {
        var failing = Numbered(1500).Select(item => item.Number < 1400 ? item : throw new IOException("The file ends."));

        var error = await Assert.ThrowsAsync<IncompletePutException>(() => Items.PutManyAsync(failing, IdOf, Cancelled));

        Assert.Equal((1000, "The file ends."), (error.Stored, error.InnerException!.Message));
    }

    [Fact]
    public async Task Batches_shrink_to_the_limits_of_the_cluster()
    {
        var settings = new Dictionary<string, string?> { ["Documents:MaxBatchOperations"] = "30" };
        await using var server = await ReplicaTestServer.StartAsync(settings, Cancelled);

        Assert.Equal(100, await server.CreateStore().Collection<Item>(Name).PutManyAsync(Numbered(100), IdOf, Cancelled));
    }

    [Fact]
    public async Task An_empty_batch_and_an_empty_sequence_do_nothing()
    {
        using var unreachable = new ReplicaStore("http://127.0.0.1:1");

        Assert.Equal("0.0", await unreachable.CreateBatch().ExecuteAsync(cancellationToken: Cancelled));
        Assert.Equal(0, await unreachable.Collection<Item>(Name).PutManyAsync(Numbered(0), IdOf, Cancelled));
    }

    private static string IdOf(Item item) => $"{item.Number}";

    private static IEnumerable<Item> Numbered(int count) => Enumerable.Range(0, count).Select(number => new Item(number, $"{number}"));

    private sealed record Item(int Number, string Text);
}
