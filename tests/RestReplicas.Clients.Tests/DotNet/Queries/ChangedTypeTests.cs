using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>The changes of a type that queries do not follow, each with the remedy that the client's page gives.</summary>
[Collection(OutsideClients.Name)]
public sealed class ChangedTypeTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task An_enum_that_was_stored_as_a_number_matches_after_the_migration()
    {
        var tickets = await Given<Ticket>("""{"stage":1}""", """{"stage":"Paid"}""");
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(tickets.Where(t => t.Stage == Stage.Paid)));

        await Migrate(tickets);

        Assert.Equal("0 1", await Ids(tickets.Where(t => t.Stage == Stage.Paid)));
    }

    [Fact]
    public async Task A_renamed_property_counts_as_missing_until_the_migration()
    {
        var tickets = await Given<Ticket>("""{"title":"Help"}""", """{"subject":"Help"}""");
        Assert.Equal("1", await Ids(tickets.Where(t => t.Subject == "Help")));
        Assert.Equal("0", await Ids(tickets.Where(t => t.Subject == null)));

        await Migrate(tickets);

        Assert.Equal("0 1", await Ids(tickets.Where(t => t.Subject == "Help")));
        Assert.Equal("", await Ids(tickets.Where($"title[exists]=true")));
    }

    [Fact]
    public async Task The_schema_of_an_older_type_replaces_the_newer_one_until_that_is_put_again()
    {
        var tickets = await Given<Ticket>("""{"stage":1}""");
        await tickets.PutSchemaAsync(Cancelled);
        await Store.Collection<OldTicket>(Name).PutSchemaAsync(Cancelled);
        Assert.Equal("schema-violation", await ProblemOf(Migrate(tickets)));

        await tickets.PutSchemaAsync(Cancelled);
        await Migrate(tickets);

        Assert.Equal("0", await Ids(tickets.Where(t => t.Stage == Stage.Paid)));
    }

    private static async Task Migrate(ReplicaCollection<Ticket> tickets)
    {
        await foreach (var ticket in tickets.Query())
        {
            await tickets.UpdateAsync(ticket.Id, t => t, cancellationToken: Cancelled);
        }
    }

    private sealed record OldTicket(Stage Stage);

    private sealed class Ticket
    {
        [JsonConverter(typeof(JsonStringEnumConverter<Stage>))]
        public Stage Stage { get; set; }

        public string? Subject { get; set; }

        /// <summary>The former name of <see cref="Subject"/>.</summary>
        public string? Title { set => Subject = value; }
    }
}
