using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

[Collection(OutsideClients.Name)]
public sealed partial class DroppedValueTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Theory]
    [InlineData("""{"status":"closed"}""", "status")]
    [InlineData("""{"Revision":3}""", "Revision")]
    [InlineData("""{"tags":["a"]}""", "tags")]
    [InlineData("""{"effort":5}""", "effort")]
    [InlineData("""{"scores":[1]}""", "scores")]
    [InlineData("""{"parent":{"replies":[{},{"tags":["a"]}]}}""", "parent.replies.1.tags")]
    [InlineData("""{"links":{"a":{"$type":"ticket","status":"closed"}}}""", "links.a.status")]
    public async Task UpdateAsync_refuses_to_erase_a_value_that_reading_drops(string json, string path)
    {
        foreach (var tickets in new[] { await Given<Ticket>(json), Store.Collection(Name, TicketJson.Default.Ticket) })
        {
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => tickets.UpdateAsync("0", ticket => ticket, Cancelled));

            Assert.Matches($"'{path}'.*JsonInclude.*Populate", error.Message);
            Assert.Equal([json], await Stored());
        }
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
