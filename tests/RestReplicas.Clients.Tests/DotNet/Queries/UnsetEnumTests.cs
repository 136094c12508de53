using System.Linq.Expressions;
using RestReplicas.Client.Indexes;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>An enum that is stored by name, and has no name for 0.</summary>
[Collection(OutsideClients.Name)]
public sealed class UnsetEnumTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [JsonConverter(typeof(JsonStringEnumConverter<Rank>))]
    internal enum Rank
    {
        Low = 1,
        High = 2,
    }

    [Fact]
    public async Task Queries_and_bulk_changes_have_the_result_of_LINQ()
    {
        var tickets = await Given<Ticket>("""{"rank":0,"votes":[0]}""", """{"rank":"Low"}""", """{"rank":"High","votes":["High"]}""");

        Assert.Equal("0 1", await Ids(tickets.Where(t => t.Rank != Rank.High)));
        Assert.Equal("0 1", await Ids(tickets.Where(t => t.Rank < Rank.High)));
        Assert.Equal("1 2", await Ids(tickets.Where(t => t.Rank != default)));
        Assert.Equal("0", await Ids(tickets.Where(t => t.Votes.Any(vote => vote != Rank.High))));
        Assert.Equal(1, await Delete(tickets.Where(t => t.Rank == default)));
    }

    [Fact]
    public async Task The_number_of_a_named_value_is_another_form()
    {
        var tickets = await Given<Ticket>("""{"rank":2}""");

        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(tickets.Where(t => t.Rank != Rank.High)));
    }

    [Fact]
    public void The_condition_of_a_unique_index_stays_as_it_was_released()
    {
        var document = Store.Collection<Ticket>(Name).Format.Document;
        Expression<Func<Ticket, bool>> where = t => t.Rank < Rank.High;

        var index = IndexBody.Of(document, [(Ticket t) => t.Votes], isUnique: true, ignoresCase: false, where);

        Assert.Equal("rank[eq]=%22Low%22", JsonElement.Parse(index.Json).GetProperty("where").GetString());
    }

    internal sealed record Ticket(Rank Rank, List<Rank> Votes);
}
