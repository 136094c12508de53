using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Queries;

[Collection(KeyedNodeClients.Name)]
public sealed partial class SequenceUseTests(KeyedNode node)
{
    private readonly string _name = $"shop-{Guid.NewGuid():N}";

    [Fact]
    public async Task Skip_and_Take_work_at_a_node_with_small_pages()
    {
        using var client = new InterceptedStore(node, (request, send) =>
            Regex.Match(request, @"limit(?==([3-9]|\d\d))") is { Success: true } refused ? Refuse(refused.Value) : send());
        var items = await Fill(client.Store, "{}", "{}", "{}", "{}", "{}", "{}");

        Assert.Equal("345", await IdsOf(items.Query().Skip(3).Take(500)));

        static Task<HttpResponseMessage> Refuse(string parameter) => Task.FromResult(new HttpResponseMessage(HttpStatusCode.BadRequest)
        {
            Content = new StringContent($$"""{"type":"invalid-request","parameter":"{{parameter}}"}""", null, "application/problem+json"),
        });
    }

    [Fact]
    public async Task Pages_do_not_overlap_after_an_unreadable_document()
    {
        using var client = new InterceptedStore(node, (_, send) => send(), options => options.OnUnreadable = _ => { });
        var query = (await Fill(client.Store, "{}", """{"n":"x"}""", "{}", "{}", "{}", "{}")).Query();

        Assert.Equal(("02", "34"), (await IdsOf(query.Take(2)), await IdsOf(query.Skip(2).Take(2))));
    }

    [Fact]
    public async Task A_host_starts_with_a_module_that_is_added_twice_and_its_endpoints_can_return_a_sequence()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        for (var i = 0; i < 2; i++)
        {
            builder.Services.AddRestReplicas(options => (options.Nodes, options.ApiKey) = ($"{node.Urls[0]}", ApiKeys.Of("shop")));
            builder.Services.AddSubscription<Item>("twice", _name, (_, _) => Task.CompletedTask);
        }

        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolver = ItemJson.Default);
        using var host = builder.Build();
        await host.StartAsync(Cancelled);
        var items = await Fill(host.Services.GetRequiredService<ReplicaStore>(), """{"n":7}""");
        var serializer = host.Services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        using var response = new MemoryStream();

        await JsonSerializer.SerializeAsync(response, items.Query().Take(5), serializer, Cancelled);

        Assert.Equal(7, (int)JsonNode.Parse(response.ToArray())![0]!["value"]!["n"]!);
        await host.StopAsync(Cancelled);
    }

    [Fact]
    public void Bind_reads_the_consistency_of_a_store()
    {
        var options = new ReplicaStoreOptions();

        new ConfigurationBuilder().AddInMemoryCollection([new("Consistency", "Session")]).Build().Bind(options);

        Assert.Equal(ReadConsistency.Session, options.Consistency);
    }

    [Fact]
    public void A_query_hides_no_further_method_of_LINQ()
    {
        var hidden = NamesIn(typeof(ReplicaQuery<>)).Intersect(NamesIn(typeof(AsyncEnumerable))).Except(NamesIn(typeof(object)));

        Assert.Equal(
            "AllAsync AnyAsync CountAsync FirstAsync FirstOrDefaultAsync GroupBy LongCountAsync OrderBy OrderByDescending Select "
            + "SelectMany SingleAsync SingleOrDefaultAsync Skip SumAsync Take ThenBy ThenByDescending Where",
            string.Join(' ', hidden.Order(StringComparer.Ordinal)));

        static IEnumerable<string> NamesIn(Type type) => type.GetMethods().Select(method => method.Name);
    }

    private static async Task<string> IdsOf(ReplicaSequence<Item> items) =>
        string.Concat(await items.Select(item => item.Id).ToListAsync(Cancelled));

    private async Task<ReplicaCollection<Item>> Fill(ReplicaStore store, params string[] documents)
    {
        foreach (var (number, json) in documents.Index())
        {
            await store.Collection<JsonElement>(_name).PutAsync($"{number}", JsonElement.Parse(json), cancellationToken: Cancelled);
        }

        return store.Collection<Item>(_name);
    }

    internal sealed record Item(int N);

    [JsonSerializable(typeof(IAsyncEnumerable<Document<Item>>))]
    private sealed partial class ItemJson : JsonSerializerContext;
}
