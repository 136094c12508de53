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

    /// <summary>Each stored element has its position in the unknown field <c>was</c>. A null result means that the update throws.</summary>
    [Theory]
    [InlineData("1x1 2x1", "2x2", "1")]
    [InlineData("1x1 2x2", "1x2 2x3", "0 1")]
    [InlineData("1x10 2x20", "2x21 1x11", "1 0")]
    [InlineData("1x1", "7x3", null)]
    [InlineData("1x1", "7x1", null)]
    [InlineData("1x1 1x2", "1x3", null)]
    [InlineData("1x1 2x2", "2x2 3x9", null)]
    public async Task A_changed_element_is_recognized_only_if_one_stored_element_can_be_its_source(
        string stored, string changed, string? sources)
    {
        var elements = ItemsOf(stored).Select((item, at) => $$"""{"product":{{item.Product}},"count":{{item.Count}},"was":{{at}}}""");
        var carts = await Given<Cart<Item>>($$"""{"items":[{{string.Join(',', elements)}}]}""");

        var update = carts.UpdateAsync("0", _ => new(ItemsOf(changed)), Cancelled);

        if (sources is null)
        {
            await Assert.ThrowsAsync<InvalidOperationException>(() => update);
            return;
        }

        await update;
        var items = JsonElement.Parse((await Stored())[0]).GetProperty("items").EnumerateArray();
        Assert.Equal(sources, string.Join(' ', items.Select(item => item.GetProperty("was"))));

        static List<Item> ItemsOf(string text) => [.. text.Split(' ').Select(each => new Item(each[0] - '0', NumberOf(each[2..])))];

        static int NumberOf(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Elements_with_ids_can_be_changed_removed_and_added_in_one_update()
    {
        var carts = await Given<Cart<Entry>>("""{"items":[{"id":1,"a":1,"b":1,"was":0},{"id":2,"a":1,"b":1,"was":1}]}""");

        await carts.UpdateAsync("0", _ => new([new(3, 1, 1), new(2, 5, 6)]), Cancelled);

        Assert.Equal(["""{"items":[{"id":3,"a":1,"b":1},{"id":2,"a":5,"b":6,"was":1}]}"""], await Stored());
    }

    [Fact]
    public async Task Unknown_fields_stay_under_a_key_that_gets_another_spelling()
    {
        var weeks = await Given<Dictionary<DayOfWeek, Address>>("""{"monday":{"city":"Oslo","zip":"0150"}}""");

        await weeks.UpdateAsync("0", same => same, Cancelled);

        Assert.Equal(["""{"Monday":{"city":"Oslo","zip":"0150"}}"""], await Stored());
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

    private sealed record Item(int Product, int Count)
    {
        public int Total => Product * Count;
    }

    private sealed record Entry(int Id, int A, int B);

    private sealed record Cart<T>(List<T> Items);

    private sealed record Order(List<Line> Lines);
}
