using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>Values that cannot be read back: with a generated context, and with the options that allow them.</summary>
[Collection(OutsideClients.Name)]
public sealed partial class UnreadValueTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private const string Tagged = """{"title":"Tea","tags":["a"]}""";

    [Fact]
    public async Task A_generated_context_refuses_to_write_and_to_read_what_it_cannot_assign()
    {
        await Put("0", Tagged);
        var posts = Store.Collection(Name, Generated.Default.Post);

        var write = await Assert.ThrowsAsync<NotSupportedException>(() => posts.PutAsync("0", new(), cancellationToken: Cancelled));
        var read = await Assert.ThrowsAsync<UnreadableDocumentException>(() => Get(posts));

        Assert.All([write.Message, read.Message], message => Assert.Matches("Post.Tags.*JsonInclude.*DiscardedProperties", message));
        Assert.Equal([Tagged], await Stored());
    }

    [Fact]
    public async Task A_generated_context_that_leaves_out_public_fields_or_reverses_a_stack_throws()
    {
        var players = Store.Collection(Name, Generated.Default.Player);
        var editors = Store.Collection(Name, Generated.Default.Editor);

        var field = await Assert.ThrowsAsync<NotSupportedException>(() => players.AddAsync(new() { Score = 1 }, Cancelled));
        var stack = await Assert.ThrowsAsync<NotSupportedException>(() => editors.AddAsync(new(new([1, 2])), Cancelled));
        await Store.Collection(Name, WithFields.Default.Player).AddAsync(new() { Score = 4711 }, Cancelled);

        Assert.Matches("Player.Score.*IncludeFields = true", field.Message);
        Assert.Matches("reverse the order of Stack.*Use a list", stack.Message);
        Assert.Equal(["""{"score":4711}"""], await Stored());
    }

    [Fact]
    public async Task A_generated_context_reads_the_advised_forms_and_get_only_extension_data()
    {
        const string Json = """{"id":7,"owner":"ann","replies":["a"],"count":1,"phone":"555"}""";
        await Put("0", Json);
        var topics = Store.Collection(Name, Generated.Default.Topic);

        await topics.PutAsync("0", await Get(topics), cancellationToken: Cancelled);

        Assert.Equal([Json], await Stored());
    }

    [Fact]
    public async Task Without_PreserveStoredValues_such_a_value_is_skipped_and_an_update_does_not_erase_it()
    {
        await Put("0", Tagged);
        using var store = Open(new() { PreserveStoredValues = false });
        var posts = store.Collection(Name, Generated.Default.Post);

        Assert.Empty((await Get(posts)).Tags);
        await posts.UpdateAsync("0", post => post with { Title = "Jam" }, Cancelled);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => posts.UpdateAsync("0", post => post.Tag("b"), Cancelled));

        Assert.Matches("Nothing was changed. It would erase 'tags'. Post.Tags", error.Message);
        Assert.Equal(["""{"title":"Jam","tags":["a"]}"""], await Stored());
        Assert.Equal(["a"], (await Get(store.Collection<Post>(Name))).Tags);
    }

    [Fact]
    public async Task Without_PreserveStoredValues_a_type_that_cannot_be_created_is_written_and_skipped()
    {
        using var store = Open(new() { PreserveStoredValues = false });
        var parcels = store.Collection<Parcel>(Name);

        await parcels.PutAsync("0", new("tea", [new Shipped(3)]), cancellationToken: Cancelled);

        Assert.Equal(new("tea", null), await Get(parcels));
    }

    [Fact]
    public async Task ThrowOnDroppedValues_refuses_the_read_but_not_the_write()
    {
        using var store = Open(new() { PreserveStoredValues = false, ThrowOnDroppedValues = true });
        var posts = store.Collection(Name, Generated.Default.Post);

        await posts.PutAsync("0", new Post().Tag("a"), cancellationToken: Cancelled);

        await Assert.ThrowsAsync<UnreadableDocumentException>(() => Get(posts));
    }

    [Theory]
    [InlineData("Events", "Tags")]
    [InlineData("Parcel.Events", "Post.Tags")]
    public async Task A_discarded_property_is_written_and_never_read(string events, string tags)
    {
        using var store = Open(new() { DiscardedProperties = { events, tags } });

        await store.Collection<Parcel>(Name).PutAsync("0", new("tea", [new Shipped(3)]), cancellationToken: Cancelled);
        Assert.Equal(["""{"content":"tea","events":[{"day":3}]}"""], await Stored());
        Assert.Equal(new("tea", null), await Get(store.Collection<Parcel>(Name)));

        await Put("0", Tagged);
        Assert.Empty((await Get(store.Collection<Post>(Name))).Tags);
        Assert.Empty((await Get(store.Collection(Name, Generated.Default.Post))).Tags);
    }

    private static async Task<T> Get<T>(ReplicaCollection<T> collection)
        where T : notnull => (await collection.GetAsync("0", default, Cancelled))!.Value;

    private ReplicaStore Open(ReplicaStoreOptions options)
    {
        options.Nodes = Nodes;
        options.Timeout = Eventually.Limit;
        return new(options);
    }

    internal sealed record Post
    {
        public string Title { get; set; } = "";

        public List<string> Tags { get; } = [];

        public Post Tag(string tag)
        {
            Tags.Add(tag);
            return this;
        }
    }

    internal sealed class Player
    {
        public int Score;
    }

    internal sealed record Editor(Stack<int> Undo);

    internal sealed class Topic
    {
        [JsonInclude]
        public int Id { get; internal set; }

        public string? Owner { get; set; }

        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<string> Replies { get; } = [];

        public int Count => Replies.Count;

        [JsonExtensionData]
        public Dictionary<string, JsonElement> Others { get; } = [];
    }

    private abstract record ParcelEvent(int Day);

    private sealed record Shipped(int Day) : ParcelEvent(Day);

    private sealed record Parcel(string Content, List<ParcelEvent>? Events);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Post))]
    [JsonSerializable(typeof(Player))]
    [JsonSerializable(typeof(Editor))]
    [JsonSerializable(typeof(Topic))]
    private sealed partial class Generated : JsonSerializerContext;

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, IncludeFields = true)]
    [JsonSerializable(typeof(Player))]
    private sealed partial class WithFields : JsonSerializerContext;
}
