using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>Properties without a public setter, in a store with the default options.</summary>
[Collection(OutsideClients.Name)]
public sealed partial class PrivateSetterTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Fact]
    public async Task The_check_does_not_fill_a_lazy_total()
    {
        var baskets = await Given<Basket>("""{"prices":[10],"total":10}""");

        await baskets.UpdateAsync("0", basket => basket.Add(5), Cancelled);

        Assert.Equal(["""{"prices":[10,5],"total":15}"""], await Stored());
    }

    [Theory]
    [InlineData("""{"title":"Tea","slug":{"value":"other"}}""", "'slug'.*JsonConstructor")]
    [InlineData("""{"title":"Tea","included":{"value":"other"}}""", "'included'.*JsonConstructor")]
    [InlineData("""{"title":"Tea","frame":{"width":1,"content":{}}}""", "'frame'.*JsonDerivedType")]
    [InlineData("""{"title":"Tea","author":{"value":"ann"}}""", "'author'.*JsonConstructor")]
    [InlineData("""{"title":"Tea","related":[{"title":"Pot","slug":{"value":"x"}}]}""", "'related.0.slug'.*JsonConstructor")]
    public async Task A_value_whose_type_can_never_be_created_is_left_out_and_counts_as_dropped(string json, string advice)
    {
        var posts = await Given<Post>(json);

        Assert.Equal("Tea", (await posts.GetAsync("0", default, Cancelled))!.Value.Title);

        Assert.Matches(advice, Assert.Single(Warnings));
        await Assert.ThrowsAsync<InvalidOperationException>(() => posts.UpdateAsync("0", same => same, Cancelled));
        Assert.Equal([json], await Stored());
    }

    [Theory]
    [InlineData("""{"title":"Tea","views":"many"}""")]
    [InlineData("""{"title":"Tea","views":3000000000}""")]
    [InlineData("""{"title":"Tea","day":"Someday"}""")]
    [InlineData("""{"title":"Tea","related":[{"title":"Pot","views":"many"}]}""")]
    [InlineData("""{"title":"Tea","slug":{"value":"other"},"views":"many"}""")]
    [InlineData("""{"title":"Tea","frame":{"width":"wide"}}""")]
    [InlineData("""{"title":"Tea","rating":{"stars":6}}""")]
    public async Task Data_that_does_not_fit_makes_the_document_unreadable_whatever_is_thrown(string json)
    {
        var posts = await Given<Post>(json);

        await Assert.ThrowsAsync<UnreadableDocumentException>(() => posts.GetAsync("0", default, Cancelled));
    }

    [Fact]
    public async Task A_discarded_value_that_does_not_fit_is_left_out()
    {
        await Put("0", """{"title":"Tea","views":"many","day":"Friday"}""");
        var options = new ReplicaStoreOptions { DiscardedProperties = { "Views" } };

        var post = await Read(options);

        Assert.Equal((0, DayOfWeek.Friday), (post.Views, post.Day));
    }

    [Fact]
    public async Task A_discarded_value_that_fits_is_read_beside_one_that_is_left_out()
    {
        await Put("0", """{"title":"Tea","views":5,"slug":{"value":"other"}}""");

        Assert.Equal(5, (await Read(new() { DiscardedProperties = { "Views" } })).Views);
    }

    [Fact]
    public async Task A_populated_value_needs_no_constructor_so_it_is_read_or_unreadable()
    {
        var gauges = await Given<Gauge>("""{"dial":{"level":7},"slug":{"value":"x"}}""", """{"dial":{"level":"high"}}""");

        Assert.Equal(7, (await gauges.GetAsync("0", default, Cancelled))!.Value.Dial.Level);
        await Assert.ThrowsAsync<UnreadableDocumentException>(() => gauges.GetAsync("1", default, Cancelled));
    }

    [Fact]
    public async Task A_value_whose_type_can_never_be_created_is_also_left_out_if_references_are_preserved()
    {
        await Put("0", """{"$id":"1","title":"Tea","slug":{"$id":"2","value":"other"},"slugs":{"$id":"3","$values":[{}]}}""");
        var options = new ReplicaStoreOptions { SerializerOptions = { ReferenceHandler = ReferenceHandler.Preserve } };

        Assert.Equal("TEA", (await Read(options)).Slug.Value);
    }

    [Fact]
    public async Task A_callback_does_not_hide_a_value_that_was_left_out()
    {
        var pictures = await Given<Picture>("""{"frame":{"width":1,"content":{"side":2}}}""");

        await Assert.ThrowsAsync<InvalidOperationException>(() => pictures.UpdateAsync("0", same => same, Cancelled));
    }

    [Fact]
    public async Task The_values_beside_a_failing_one_are_read_and_a_stack_keeps_its_order()
    {
        const string Json = """{"title":"Tea","slug":{"value":"TEA"},"frame":{"width":3},"views":7,"drafts":[3,2,1]}""";
        var posts = await Given<Post>(Json);

        await posts.UpdateAsync("0", same => same, Cancelled);

        Assert.Equal([Json], await Stored());
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task The_warning_for_a_total_with_an_initializer_names_the_arrow()
    {
        var items = await Given<Item>("""{"count":3,"price":2,"total":2}""");

        await items.GetAsync("0", default, Cancelled);

        Assert.Matches("Item.Total.*computed from other properties, write it with =>", Assert.Single(Warnings));
    }

    [Fact]
    public async Task Unknown_fields_stay_if_extension_data_has_no_setter()
    {
        const string Json = """{"visits":1,"phone":"555-0100"}""";
        foreach (var guests in new[] { await Given<Guest>(Json), Store.Collection(Name, GuestJson.Default.Guest) })
        {
            await guests.UpdateAsync("0", same => same, Cancelled);

            Assert.Equal([Json], await Stored());
        }
    }

    private async Task<Post> Read(ReplicaStoreOptions options)
    {
        options.Nodes = Nodes;
        options.Timeout = Eventually.Limit;
        using var store = new ReplicaStore(options);
        return (await store.Collection<Post>(Name).GetAsync("0", ReadConsistency.Linearizable, Cancelled))!.Value;
    }

    internal sealed class Basket
    {
        private decimal? _total;

        public List<decimal> Prices { get; set; } = [];

        public decimal Total => _total ??= Prices.Sum();

        public Basket Add(decimal price)
        {
            Prices.Add(price);
            return this;
        }
    }

    internal sealed class Dial
    {
        private Dial()
        {
        }

        public int Level { get; set; }

        public static Dial Create() => new();
    }

    internal sealed class Gauge
    {
        [JsonInclude]
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public Dial Dial { get; private set; } = Dial.Create();

        public Slug? Slug { get; private set; }
    }

    internal sealed class Picture : IJsonOnDeserialized
    {
        public Frame Frame { get; private set; } = new(1, Content: "blank");

        public void OnDeserialized()
        {
        }
    }

    internal sealed record Item(int Count, decimal Price)
    {
        public decimal Total { get; } = Count * Price;
    }

    internal sealed class Slug(string text)
    {
        public string Value { get; } = text.ToUpperInvariant();
    }

    internal sealed record Email
    {
        private Email(string value) => Value = value;

        public string Value { get; }

        public static Email Of(string value) => new(value);
    }

    internal sealed record Frame(int Width, ICloneable? Content);

    internal sealed class Rating(int stars)
    {
        public int Stars { get; } = stars <= 5 ? stars : throw new InvalidOperationException("There are only five stars.");
    }

    internal sealed class Post(string title)
    {
        public string Title { get; private set; } = title;

        public Slug Slug { get; private set; } = new(title);

        [JsonInclude]
        public Slug? Included { get; private set; }

        public Frame? Frame { get; private set; }

        public Email? Author { get; private set; }

        public int Views { get; private set; }

        [JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))]
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public DayOfWeek Day { get; private set; }

        [JsonInclude]
        public Rating? Rating { get; private set; }

        public List<Slug>? Slugs { get; private set; }

        public Stack<int>? Drafts { get; private set; }

        public List<Post>? Related { get; private set; }
    }

    internal sealed class Guest
    {
        public int Visits { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement> Others { get; } = [];
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Guest))]
    private sealed partial class GuestJson : JsonSerializerContext;
}
