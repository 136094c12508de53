using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary><c>UpdateAsync</c> changes only what the type can see.</summary>
[Collection(OutsideClients.Name)]
public sealed class UpdateMergeTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private const string Lines = """{"lines":[{"sku":"tea","count":1},{"sku":"jam","count":1,"discount":5}]}""";

    private enum Stage
    {
        Open,
        Closed,
    }

    [Fact]
    public async Task Unknown_fields_stay_at_any_depth()
    {
        const string Json = """
            {"name":"Ann","home":{"city":"Oslo","zip":"0150"},"offices":{"a":{"city":"Rome","floor":2}},"secret":"s","vip":true}
            """;
        var customers = await Given<Customer>(Json);

        await customers.UpdateAsync("0", c => c with { Name = "Anne", Home = c.Home! with { City = "Bergen" } }, Cancelled);

        Assert.Equal([new StringBuilder(Json).Replace("Ann", "Anne").Replace("Oslo", "Bergen").ToString()], await Stored());
    }

    [Fact]
    public async Task Untouched_values_keep_their_offsets_digits_order_and_nulls()
    {
        const string Rest = """
            "at":"2026-03-01T01:00:00+05:30","amount":1234567890.123456789012,"count":2.0,"sizes":[3,1,1],"unit":null}
            """;
        var readings = await Given<Reading>($$"""{"note":"",{{Rest}}""");

        await readings.UpdateAsync("0", r => r with { Note = "x" }, Cancelled);
        await readings.UpdateAsync("0", r => r, Cancelled);
        Assert.Equal([$$"""{"note":"x",{{Rest}}"""], await Stored());

        await readings.UpdateAsync("0", r => r with { At = DateTime.UnixEpoch, Amount = 1.5, Sizes = [1, 2, 3] }, Cancelled);
        Assert.Equal(["""{"note":"x","at":"1970-01-01T00:00:00Z","amount":1.5,"count":2.0,"sizes":[1,2,3],"unit":null}"""], await Stored());
    }

    [Fact]
    public async Task An_update_without_a_change_migrates_names_enums_quoted_numbers_and_missing_fields()
    {
        var tickets = await Given<Ticket>("""{"Stage":1,"price":"0.12345678901234567890","Home":{"City":"Oslo","zip":"0150"}}""");

        await tickets.UpdateAsync("0", ticket => ticket, Cancelled);

        Assert.Equal(
            ["""{"stage":"Closed","price":0.12345678901234567890,"home":{"city":"Oslo","zip":"0150"},"lives":3}"""], await Stored());
    }

    [Theory]
    [InlineData("move", """[{"sku":"jam","count":1,"discount":5},{"sku":"oil","count":1}]""")]
    [InlineData("change", """[{"sku":"oil","count":1},{"sku":"tea","count":1},{"sku":"jam","count":3,"discount":5}]""")]
    [InlineData("remove", """[{"sku":"tea","count":1}]""")]
    public async Task An_unknown_field_stays_with_its_element(string change, string expected)
    {
        var orders = await Given<Order>(Lines);

        await orders.UpdateAsync("0", order => new(Change(order.Lines)), Cancelled);

        Assert.Equal([$$"""{"lines":{{expected}}}"""], await Stored());

        List<Line> Change(List<Line> lines) => change switch
        {
            "move" => [lines[1], new("oil")],
            "change" => [new("oil"), lines[0], lines[1] with { Count = 3 }],
            _ => [lines[0]],
        };
    }

    [Theory]
    [InlineData(Lines, "oil")]
    [InlineData("""{"lines":[{"sku":"jam","count":1},{"sku":"jam","count":1,"discount":5}]}""", null)]
    public async Task An_update_is_refused_if_it_is_unclear_which_element_has_an_unknown_field(string json, string? added)
    {
        var orders = await Given<Order>(json);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            orders.UpdateAsync("0", order => new(added is null ? [order.Lines[1]] : [order.Lines[0], new(added)]), Cancelled));

        Assert.Matches("Nothing was changed.*'lines'.*'discount'", error.Message);
        Assert.Equal([json], await Stored());
    }

    [Fact]
    public async Task A_removed_entry_and_a_cleared_value_stay_away()
    {
        var customers = await Given<Customer>("""{"name":"Ann","home":{"city":"Oslo","zip":"0150"},"offices":{"a":{"city":"Rome"}}}""");

        await customers.UpdateAsync("0", _ => new(Name: null, Home: null, Offices: []), Cancelled);

        Assert.Equal(["""{"offices":{}}"""], await Stored());
    }

    [Fact]
    public async Task Unknown_fields_stay_if_references_are_preserved()
    {
        const string Json = """{"$id":"1","stops":{"$id":"2","$values":[{"$id":"3","city":"Oslo","zip":"0150"},{"$ref":"3"}]}}""";
        await Put("0", Json);
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit };
        options.SerializerOptions.ReferenceHandler = ReferenceHandler.Preserve;
        using var store = new ReplicaStore(options);

        await store.Collection<Route>(Name).UpdateAsync("0", same => same, Cancelled);

        Assert.Equal([Json], await Stored());
    }

    private sealed record Address
    {
        public string City { get; init; } = "";
    }

    private sealed class Route
    {
        public List<Address> Stops { get; } = [];
    }

    private sealed record Customer(string? Name, Address? Home, Dictionary<string, Address> Offices)
    {
        [JsonIgnore]
        public string? Secret { get; init; }
    }

    private sealed record Reading(string Note, DateTime At, double Amount, int Count, SortedSet<int> Sizes, string? Unit);

    private sealed record Ticket(
        [property: JsonConverter(typeof(JsonStringEnumConverter<Stage>))] Stage Stage, double Price, Address Home, int Lives = 3);

    private sealed record Line(string Sku, int Count = 1);

    private sealed record Order(List<Line> Lines);
}
