using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

[Collection(OutsideClients.Name)]
public sealed partial class DroppedValueTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Theory]
    [InlineData("""{"tags":["a"]}""", "tags")]
    [InlineData("""{"effort":5}""", "effort")]
    [InlineData("""{"scores":[1]}""", "scores")]
    [InlineData("""{"parent":{"replies":[{},{"tags":["a"]}]}}""", "parent.replies.1.tags")]
    [InlineData("""{"links":{"a":{"$type":"ticket","tags":["a"]}}}""", "links.a.tags")]
    public async Task UpdateAsync_refuses_to_erase_a_value_that_reading_drops(string json, string path)
    {
        foreach (var tickets in new[] { await Given<Ticket>(json), Store.Collection(Name, TicketJson.Default.Ticket) })
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => tickets.UpdateAsync("0", ticket => ticket, Cancelled));

            Assert.Matches($"'{path}'.*JsonInclude.*DiscardedProperties", error.Message);
            Assert.Equal([json], await Stored());
        }
    }

    [Fact]
    public async Task Only_the_default_serializer_uses_private_setters()
    {
        var tickets = await Given<Ticket>("""{"status":"closed","Revision":3}""");
        var generated = Store.Collection(Name, TicketJson.Default.Ticket);

        var updated = (await tickets.UpdateAsync("0", ticket => ticket, Cancelled)).Value;

        Assert.Equal(("closed", 3), (updated.Status, updated.Revision));
        await Assert.ThrowsAsync<InvalidOperationException>(() => generated.UpdateAsync("0", ticket => ticket, Cancelled));
    }

    [Fact]
    public async Task A_read_warns_once_or_throws_unless_the_property_is_discarded()
    {
        var tickets = await Given<Ticket>("""{"tags":["a"]}""", """{"tags":["b"]}""");
        await tickets.Query().ToListAsync(Cancelled);
        Assert.Contains("Ticket.Tags. Add [JsonInclude]", Assert.Single(Warnings), StringComparison.Ordinal);

        var options = new ReplicaStoreOptions { Nodes = Nodes, ThrowOnDroppedValues = true, Timeout = Eventually.Limit };
        using var strict = new ReplicaStore(options);
        tickets = strict.Collection<Ticket>(Name);
        await Assert.ThrowsAsync<UnreadableDocumentException>(() => tickets.GetAsync("0", ReadConsistency.Linearizable, Cancelled));

        options.DiscardedProperties.Add("Tags");
        Assert.Empty((await tickets.UpdateAsync("0", ticket => ticket, Cancelled)).Value.Tags);
    }

    [Fact]
    public async Task Values_with_the_advised_attributes_are_kept_and_computed_ones_are_written_anew()
    {
        foreach (var tickets in new[] { Store.Collection<Ticket>(Name), Store.Collection(Name, TicketJson.Default.Ticket) })
        {
            await Put("0", """{"status":"open","tags":[],"owner":"ann","replies":[{}],"count":7,"size":{"side":3,"area":1}}""");

            await tickets.UpdateAsync("0", ticket => ticket, Cancelled);

            var stored = JsonNode.Parse((await Stored())[0])!;
            Assert.Equal("ann 1 9", $"{stored["owner"]} {stored["count"]} {stored["size"]!["area"]}");
        }
    }

    [Fact]
    public async Task A_list_that_cannot_be_populated_is_not_erased_in_a_type_that_prefers_populating()
    {
        var boards = await Given<Board>("""{"open":[1],"closed":[2]}""");

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => boards.UpdateAsync("0", board => board, Cancelled));

        Assert.Contains("'closed'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"roles":["admin"]}""")]
    [InlineData("""{"plan":"gold"}""")]
    [InlineData("""{"events":[{}]}""")]
    public async Task A_value_that_is_reset_or_cannot_be_created_leaves_the_document_readable_and_is_not_erased(string json)
    {
        var accounts = await Given<Member>(json, """{"tags":["a"]}""");

        Assert.Equal(["a"], (await accounts.Query().ToListAsync(Cancelled))[1].Value.Tags);
        await Assert.ThrowsAsync<InvalidOperationException>(() => accounts.UpdateAsync("0", account => account, Cancelled));
    }

    [Fact]
    public async Task Derived_types_and_comparers_are_read_and_an_unrelated_field_holds_no_computed_value()
    {
        var members = await Given<Member>("""{"tags":["a"],"last":{"$type":"ticket","revision":2},"isNew":true}""");

        var member = (await members.UpdateAsync("0", same => same, Cancelled)).Value;

        Assert.Equal((2, true, false), (member.Last!.Revision, member.Tags.Contains("A"), member.IsNew));
    }

    internal sealed class Member
    {
        private readonly HashSet<string> _tags = new(StringComparer.OrdinalIgnoreCase);
        private bool _isDirty;
        private string _plan = "free";

        [JsonInclude]
        public IReadOnlyCollection<string> Tags => _tags;

        public List<string> Roles { get; } = ["user"];

        public string Plan => _plan.Trim();

        public List<ICloneable> Events { get; private set; } = [];

        public Entity? Last { get; private set; }

        public bool IsNew => _tags.Count == 0;

        public void Toggle() => _isDirty = !_isDirty;

        public void Upgrade() => _plan = "gold";
    }

    [JsonDerivedType(typeof(Ticket), "ticket")]
    internal abstract class Entity
    {
        public int Revision { get; private set; }
    }

    internal sealed class Ticket : Entity
    {
        private readonly List<int> _ratings = [];
        private int _minutes;

        public string Status { get; private set; } = "open";

        public List<string> Tags { get; } = [];

        public IReadOnlyList<int> Scores => _ratings.AsReadOnly();

        [JsonInclude]
        public string? Owner { get; internal set; }

        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<Ticket> Replies { get; } = [];

        public Ticket? Parent { get; set; }

        public Dictionary<string, Entity>? Links { get; set; }

        public Tile? Size { get; set; }

        public int Count => Replies.Count;

        public int Effort => _minutes;

        public void Work(int minutes) => _minutes += minutes;
    }

    internal sealed record Tile(int Side)
    {
        public long Area { get; } = (long)Side * Side;
    }

    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    internal sealed class Board
    {
        public IList<int> Open { get; } = [];

        public IReadOnlyList<int> Closed { get; } = [];
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Ticket))]
    private sealed partial class TicketJson : JsonSerializerContext;
}
