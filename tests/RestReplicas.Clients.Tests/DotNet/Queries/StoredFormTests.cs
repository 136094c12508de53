using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Derived types, interfaces, typed ids and numbers mean in the cluster what they mean in the program.</summary>
[Collection(OutsideClients.Name)]
public sealed class StoredFormTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private const string Square = """{"$type":4,"side":1}""";

    private interface IOwned
    {
        string Owner { get; }

        string Region { get; }
    }

    [Fact]
    public async Task A_collection_of_a_derived_type_has_its_documents_and_those_without_a_discriminator()
    {
        var since = await Store.GetPositionAsync(Cancelled);
        var circles = await Given<Circle>(Square, """{"$type":"circle","radius":5}""", """{"$type":"ring"}""", """{"radius":2}""");
        var first = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (circles.Subscribe("first", (change, _) => Task.FromResult(first.TrySetResult(change.Id))))
        {
            Assert.Equal("1", await first.Task.WaitAsync(Eventually.Limit, Cancelled));
        }

        Assert.Equal("1", (await circles.ChangesAsync(since, Cancelled).FirstAsync(Cancelled)).Id);
        Assert.Equal("1 2 3", await Ids(circles.ListAsync(cancellationToken: Cancelled)));
        Assert.Equal(1, await Store.Collection<Shape>(Name).Where(s => ((Circle)s).Radius != 5).CountAsync(Cancelled));
        await Assert.ThrowsAsync<NotSupportedException>(() => Delete(circles.Where(c => c.Radius != 5)));
        await circles.PutAsync("3", (await circles.GetAsync("3", default, Cancelled))!.Value, cancellationToken: Cancelled);
        Assert.Equal(2, await Delete(circles.Where(c => c.Radius != 5)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Delete(circles.Query()));
        Assert.Equal(1, await circles.Query().DeleteAsync(all: true, null, Cancelled));
        Assert.Equal([Square], await Stored());
    }

    [Fact]
    public async Task A_property_is_found_by_its_declaration_and_not_by_its_name()
    {
        var files = await Given<OwnedFile>("""{"owner":"a","region":"b","label":"c","size":1}""");

        Assert.Equal("0", await Ids(files.Where(f => ((IOwned)f).Region == "b" && f.Label == "c" && ((Entry)f).Size == 1)));
        Assert.Throws<NotSupportedException>(() => files.Where(f => ((IOwned)f).Owner == "a"));
        Assert.Throws<NotSupportedException>(() => files.Where(f => ((Entry)f).Label == "c"));
    }

    [Fact]
    public async Task The_value_of_a_typed_id_can_be_compared_sorted_and_grouped()
    {
        var tickets = await Given<Ticket>("""{"id":7}""", """{"id":2}""", "{}");

        Assert.Equal("1 0", await Ids(tickets.Where(t => t.Id.Value > 1).OrderBy(t => t.Id.Value)));
        Assert.Equal("2", await Ids(tickets.Where(t => t.Id.Value == 0)));
        Assert.Equal([0, 2, 7], (await tickets.Query().GroupBy(t => t.Id).CountAsync(Cancelled)).Select(group => group.Key.Value));
    }

    [Fact]
    public async Task A_schema_allows_numbers_as_strings_only_where_the_type_writes_them_so()
    {
        var readings = await Given<Reading>();
        await readings.PutSchemaAsync(Cancelled);

        await readings.AddAsync(new(1, 1, [1], double.NaN, 7), Cancelled);
        await Put("nulls", """{"level":null,"serial":null}""");

        foreach (var wrong in (string[])["""{"no":"7"}""", """{"price":"7"}""", """{"counts":["7"]}""", """{"level":"7"}"""])
        {
            Assert.Equal("schema-violation", await ProblemOf(Put("wrong", wrong)));
        }
    }

    [Fact]
    public async Task A_negation_throws_for_a_value_in_another_form_and_does_not_select_an_infinity()
    {
        var readings = await Given<Reading>("""{"no":"7","level":"Infinity","serial":7,"namedStage":1}""");
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit };
        options.SerializerOptions.PropertyNamingPolicy = null;
        using var inPascalCase = new ReplicaStore(options);
        var withoutSerial = inPascalCase.Collection<Reading>(Name).Where(r => r.Serial == null);

        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(readings.Where(r => r.No != 7)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(readings.Where(r => r.Serial != 7)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(Store.Collection<Article>(Name).Where(a => a.NamedStage != Stage.Paid)));
        await Assert.ThrowsAsync<NotSupportedException>(() => Ids(withoutSerial));
        Assert.Equal("", await Ids(readings.Where(r => !(r.Level > 5) || r.Level != double.PositiveInfinity)));
        Assert.Equal("0", await Ids(readings.Where(r => r.Level != null)));
    }

    [Fact]
    public async Task A_whole_number_with_decimals_is_read_as_an_integer()
    {
        var readings = await Given<Reading>("""{"no":2.0,"price":3.00,"counts":[1e2]}""", """{"no":2.5}""");

        var read = Assert.Single(await readings.Where(r => r.No == 2).ToListAsync(Cancelled)).Value;

        Assert.Equal((2, 2, 100), (read.No, (int)read.Price.Scale, read.Counts![0]));
        await Assert.ThrowsAsync<UnreadableDocumentException>(() => readings.GetAsync("1", cancellationToken: Cancelled));
    }

    private class Entry
    {
        public string Label { get; set; } = "";

        public virtual int Size { get; set; }
    }

    private sealed class OwnedFile : Entry, IOwned
    {
        public string Owner { get; set; } = "";

        public string Region { get; set; } = "";

        public new string Label { get; set; } = "";

        public override int Size { get; set; }

        string IOwned.Owner => Region;
    }

    private sealed record Reading(
        int No = 0,
        decimal Price = 0,
        List<int>? Counts = null,
        [property: JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] double? Level = null,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)] long? Serial = null);

    private sealed record Ticket([property: JsonConverter(typeof(TicketIdConverter))] TicketId Id);

    private readonly record struct TicketId(int Value);

    private sealed class TicketIdConverter : JsonConverter<TicketId>
    {
        public override TicketId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetInt32());

        public override void Write(Utf8JsonWriter writer, TicketId value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Value);
    }
}
