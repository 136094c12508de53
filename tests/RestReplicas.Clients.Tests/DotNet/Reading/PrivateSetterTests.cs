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
    [InlineData("""{"title":"Tea","related":[{"title":"Pot","views":"many"}]}""", "'related.0.views'.*Correct the stored value")]
    public async Task A_value_whose_reading_fails_is_left_out_and_counts_as_dropped(string json, string advice)
    {
        var posts = await Given<Post>(json);

        Assert.Equal("Tea", (await posts.GetAsync("0", default, Cancelled))!.Value.Title);

        Assert.Matches(advice, Assert.Single(Warnings));
        await Assert.ThrowsAsync<InvalidOperationException>(() => posts.UpdateAsync("0", same => same, Cancelled));
        Assert.Equal([json], await Stored());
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
    public async Task Unknown_fields_stay_if_extension_data_has_no_setter()
    {
        const string Json = """{"visits":1,"phone":"555-0100"}""";
        foreach (var guests in new[] { await Given<Guest>(Json), Store.Collection(Name, GuestJson.Default.Guest) })
        {
            await guests.UpdateAsync("0", same => same, Cancelled);

            Assert.Equal([Json], await Stored());
        }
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

    internal sealed class Post(string title)
    {
        public string Title { get; private set; } = title;

        public Slug Slug { get; private set; } = new(title);

        [JsonInclude]
        public Slug? Included { get; private set; }

        public Frame? Frame { get; private set; }

        public Email? Author { get; private set; }

        public int Views { get; private set; }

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
