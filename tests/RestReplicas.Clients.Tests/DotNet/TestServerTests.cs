using System.Net.Http.Json;
using System.Runtime.Loader;
using RestReplicas.Client;
using RestReplicas.Testing;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>The package RestReplicas.Testing. tests/e2e/clients/dotnet-client.sh uses it as a package.</summary>
[Tier(Tier.Full)]
public sealed class TestServerTests
{
    [Fact]
    public async Task Concurrent_test_servers_are_isolated_and_stores_of_the_same_server_share_documents()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async number =>
        {
            await using var server = await ReplicaTestServer.StartAsync(Cancelled);
            await server.CreateStore(Patient).Collection<Note>("notes").AddAsync("a@b", new Note(number), cancellationToken: Cancelled);

            var notes = server.CreateStore(Patient).Collection<Note>("notes").ListAsync(cancellationToken: Cancelled);

            Assert.Equal(new Note(number), Assert.Single(await notes.ToListAsync(Cancelled)).Value);
        }));
    }

    [Fact]
    public async Task Disposing_the_test_server_ends_open_requests_deletes_its_data_and_disposes_its_stores()
    {
        await using var server = await ReplicaTestServer.StartAsync(Cancelled);
        var notes = server.CreateStore(Patient).Collection<Note>("notes");
        await notes.PutAsync("a", new Note(1), cancellationToken: Cancelled);
        using var http = new HttpClient { DefaultRequestHeaders = { { "Accept", "text/event-stream" } } };
        using var feed = await http.GetAsync($"{server.Url}/v1/_changes", HttpCompletionOption.ResponseHeadersRead, Cancelled);
        Assert.NotEmpty(Directory.GetFileSystemEntries(server.DataDirectory));

        await server.DisposeAsync();

        Assert.False(Directory.Exists(server.DataDirectory));
        var ending = await Record.ExceptionAsync(() => feed.Content.ReadAsStringAsync(Cancelled).WaitAsync(Eventually.Limit, Cancelled));
        Assert.True(ending is null or HttpRequestException, $"{ending}");
        await Assert.ThrowsAsync<ObjectDisposedException>(() => notes.GetAsync("a", cancellationToken: Cancelled));
        Assert.Throws<ObjectDisposedException>(() => server.CreateStore());
    }

    [Fact]
    public async Task The_test_server_applies_settings_and_suggests_a_fix_for_a_misspelled_setting()
    {
        await using var server = await ReplicaTestServer.StartAsync(Setting("Documents:MaxBytes", "1024"), Cancelled);
        var texts = server.CreateStore(Patient).Collection<Dictionary<string, string>>("texts");

        var tooLarge = await Assert.ThrowsAsync<ReplicaStoreException>(
            () => texts.AddAsync(new Dictionary<string, string> { ["text"] = new('a', 2000) }, Cancelled));
        var misspelt = await Assert.ThrowsAnyAsync<Exception>(
            () => ReplicaTestServer.StartAsync(Setting("Documents:MaxByte", "1024"), Cancelled));

        Assert.Equal("too-large", tooLarge.Problem);
        Assert.Contains("Did you mean Documents:MaxBytes?", misspelt.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_test_server_has_its_own_AssemblyLoadContext_and_serves_OpenAPI_with_XML_comments()
    {
        await using var server = await ReplicaTestServer.StartAsync(Cancelled);
        using var http = new HttpClient { Timeout = Eventually.Limit };

        var api = await http.GetFromJsonAsync<JsonNode>($"{server.Url}/swagger/v1/swagger.json", Cancelled);

        Assert.Equal("A batch, as a client sends it.", (string?)api!["components"]!["schemas"]!["BatchToRun"]!["description"]);
        var context = Assert.Single(AssemblyLoadContext.All, context => context.Name == "RestReplicas.Server");
        Assert.Superset(
            new HashSet<string?> { "RestReplicas", "Microsoft.OpenApi", "SQLitePCLRaw.core" },
            context.Assemblies.Select(assembly => assembly.GetName().Name).ToHashSet());
    }

    private static void Patient(ReplicaStoreOptions options) => options.Timeout = Eventually.Limit;

    private static Dictionary<string, string?> Setting(string name, string value) => new() { [name] = value };

    private sealed record Note(int Number);
}
