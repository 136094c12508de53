using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>A host reads the settings of its stores, and checks them when it starts.</summary>
public sealed class HostingTests
{
    [Theory]
    [InlineData("""{"RestReplicas":{"Nodes":["http://n1","http://n2"],"ApiKey":"k"}}""", "http://n1,http://n2 k 30")]
    [InlineData("""{"RestReplicas":{"Nodes":["http://n1"]},"RestReplicas:Nodes":"http://n9"}""", "http://n9  30")]
    [InlineData("""{"ConnectionStrings":{"restreplicas":"http://n1,http://n2"}}""", "http://n1,http://n2  30")]
    [InlineData("""{"ConnectionStrings":{"RestReplicas":"endpoint=http://n1; Key='k;=';Timeout=00:00:07;"}}""", "http://n1 k;= 7")]
    [InlineData("""{"ConnectionStrings:RestReplicas":"Nodes=http://n9","RestReplicas:ApiKey":"k"}""", "http://n9 k 30")]
    [InlineData("""{"ConnectionStrings:RestReplicas":"Nodes=http://n9;Key=k","RestReplicas:Nodes":"http://n1"}""", "http://n1  30")]
    [InlineData("""{"ConnectionStrings:RestReplicas":"Server=own;Format=1","RestReplicas:Nodes":"http://n1"}""", "http://n1  30")]
    [InlineData("""{"ConnectionStrings:RestReplicas":"","RestReplicas":{"Nodes":"http://n1"}}""", "http://n1  30")]
    public async Task The_connection_string_is_used_only_if_the_configuration_section_lists_no_nodes(string json, string expected)
    {
        var builder = Builder(json);
        builder.Services.AddRestReplicas(builder.Configuration);

        using var host = await Start(builder);

        var options = host.Services.GetRequiredService<IOptions<ReplicaStoreOptions>>().Value;
        Assert.Equal(expected, $"{options.Nodes} {options.ApiKey} {options.Timeout.TotalSeconds}");
    }

    [Theory]
    [InlineData("""{"RestReplicas":{"Node":"http://n1"}}""", "RestReplicas:Nodes", "ConnectionStrings:shop")]
    [InlineData("""{"RestReplicas":{"Nodes":["http://n1","n2:8081"]}}""", "RestReplicas:Nodes", "'n2:8081'")]
    [InlineData("""{"RestReplicas":{"Nodes":[{"Url":"http://n1"}]}}""", "RestReplicas:Nodes:0", "address")]
    [InlineData("""{"RestReplicas":{"Nodes":"Endpoint=http://n1;Key=secret"}}""", "RestReplicas:Nodes", "'Endpoint=…'")]
    [InlineData("""{"RestReplicas":{"Nodes":"http://bob:secret@n1"}}""", "RestReplicas:Nodes", "no password")]
    [InlineData("""{"RestReplicas":{"Nodes":"http://n1","ApiKey":"secret…"}}""", "RestReplicas:ApiKey", "ASCII")]
    [InlineData("""{"RestReplicas":{"Nodes":"http://n1","Actor":"a\tb"}}""", "RestReplicas:Actor", "control")]
    [InlineData("""{"RestReplicas":{"Nodes":"http://n1","Timeout":"10"}}""", "RestReplicas:Timeout", "00:00:10")]
    [InlineData("""{"RestReplicas":{"NodeTimeout":"0"}}""", "RestReplicas:NodeTimeout", "RestReplicas:Nodes")]
    [InlineData("""{"ConnectionStrings:shop":"Endpoint=n1:8081;Key=secret"}""", "ConnectionStrings:shop", "'n1:8081'")]
    [InlineData("""{"ConnectionStrings:shop":"Endpoint=http://n1;Password=secret"}""", "ConnectionStrings:shop", "'password'")]
    [InlineData("""{"ConnectionStrings:shop":"http://n1/;Key=secret"}""", "ConnectionStrings:shop", "Endpoint=")]
    [InlineData("""{"ConnectionStrings:shop":"Endpoint=http://n1;Key='secret"}""", "ConnectionStrings:shop", "Endpoint=")]
    [InlineData("""{"ConnectionStrings:shop":"Endpoint=http://n1;Timeout=10"}""", "ConnectionStrings:shop: Timeout", "00:00:10")]
    public async Task An_invalid_setting_fails_startup_with_its_name_and_without_revealing_the_API_key(
        string json, string setting, string hint)
    {
        var builder = Builder(json);
        builder.Services.AddRestReplicas(builder.Configuration, "shop");

        var error = await Assert.ThrowsAnyAsync<Exception>(() => Start(builder));

        Assert.True(error.Message.ContainsAll(setting, hint), error.Message);
        Assert.DoesNotContain("secret", $"{error}", StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("shop")]
    [InlineData("RestReplicas")]
    public async Task An_explicitly_named_connection_string_overrides_the_configuration_section(string name)
    {
        var builder = Builder($$"""{"ConnectionStrings:{{name}}":"http://n9","RestReplicas:Nodes":"http://n1"}""");
        builder.Services.AddRestReplicas(builder.Configuration, name);

        using var host = await Start(builder);

        Assert.Equal("http://n9", host.Services.GetRequiredService<IOptions<ReplicaStoreOptions>>().Value.Nodes);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"ConnectionStrings:shop-db":"http://n1"}""")]
    public async Task A_connection_string_is_found_under_the_name_that_Aspire_gives_its_variable(string json)
    {
        var builder = Builder(json);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:shop_db", "http://n9")]);
        builder.Services.AddRestReplicas(builder.Configuration, "shop-db");

        using var host = await Start(builder);

        Assert.Equal("http://n9", host.Services.GetRequiredService<IOptions<ReplicaStoreOptions>>().Value.Nodes);
    }

    [Theory]
    [InlineData("Nodes", "Nodes:0")]
    [InlineData("Nodes:0", "Nodes")]
    [InlineData("Nodes:1", "Nodes", "Nodes:0")]
    public async Task The_later_configuration_source_wins_whether_Nodes_is_a_string_or_an_array(params string[] settings)
    {
        var builder = Builder("{}");
        foreach (var (number, setting) in settings.Index())
        {
            builder.Configuration.AddInMemoryCollection([new($"RestReplicas:{setting}", $"http://n{number}")]);
        }

        builder.Services.AddRestReplicas(builder.Configuration);

        using var host = await Start(builder);

        Assert.Equal($"http://n{settings.Length - 1}", host.Services.GetRequiredService<IOptions<ReplicaStoreOptions>>().Value.Nodes);
    }

    [Fact]
    public async Task An_unknown_setting_is_logged_at_the_start_without_its_value()
    {
        using var logs = new RecordingLogs();
        var builder = Builder("""{"RestReplicas":{"nodes":"http://n1","Key":"secret","Timout":"1","archive":{"Nodes":"http://n2"}}}""");
        builder.Logging.AddProvider(logs).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddRestReplicas(builder.Configuration);

        using var host = await Start(builder);

        Assert.True(logs.Text.ContainsAll("RestReplicas:Key", "RestReplicas:ApiKey", "RestReplicas:Timout"), logs.Text);
        Assert.Equal(2, logs.Text.Split('\n').Length);
        Assert.DoesNotContain("secret", logs.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Registering_the_store_twice_uses_the_second_registration()
    {
        using var nodes = new ScriptedNodes(_ => Written());
        var builder = Builder("""{"RestReplicas":{"Nodes":"set by the deployment","ApiKey":"rr_key"}}""");
        builder.Services.AddRestReplicas(builder.Configuration);
        builder.Services.AddRestReplicas(store => store.Nodes = "http://test").ConfigurePrimaryHttpMessageHandler(() => nodes);

        using var host = await Start(builder);
        await Write(Assert.Single(host.Services.GetServices<ReplicaStore>()));

        Assert.Equal("test", nodes.Received[^1].Node);
    }

    [Fact]
    public async Task A_store_replaced_in_the_service_collection_needs_no_settings()
    {
        using var own = new ReplicaStore("http://127.0.0.1:1");
        var builder = Builder("{}");
        builder.Services.AddRestReplicas(builder.Configuration);
        builder.Services.AddSingleton(own);

        using var host = await Start(builder);

        Assert.Same(own, host.Services.GetRequiredService<ReplicaStore>());
    }

    [Fact]
    public async Task Named_stores_have_their_own_settings_and_handlers()
    {
        using var shop = new ScriptedNodes(_ => Written());
        using var archive = new ScriptedNodes(_ => Written());
        var builder = Builder("""
            {
              "RestReplicas": { "Nodes": "http://shop", "ApiKey": "rr_key", "archive": { "ApiKey": "rr_key" } },
              "ConnectionStrings": { "archive": "http://archive" }
            }
            """);
        builder.Services.AddKeyedRestReplicas("archive", builder.Configuration).ConfigurePrimaryHttpMessageHandler(() => archive);
        builder.Services.AddRestReplicas(builder.Configuration).ConfigurePrimaryHttpMessageHandler(() => shop);

        using var host = await Start(builder);
        await Write(host.Services.GetRequiredService<ReplicaStore>());
        await Write(host.Services.GetRequiredKeyedService<ReplicaStore>("archive"));

        Assert.Equal(("shop", "archive"), (shop.Received[^1].Node, archive.Received[^1].Node));
    }

    [Fact]
    public async Task A_named_store_does_not_inherit_the_nodes_of_the_default_store()
    {
        var builder = Builder("""{"RestReplicas":{"Nodes":"http://shop"}}""");
        builder.Services.AddRestReplicas(builder.Configuration);
        builder.Services.AddKeyedRestReplicas("archive", builder.Configuration);

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => Start(builder));

        Assert.True(error.Message.ContainsAll("RestReplicas:archive:Nodes", "ConnectionStrings:archive"), error.Message);
    }

    [Fact]
    public async Task A_request_that_succeeds_logs_nothing()
    {
        using var logs = new RecordingLogs();
        using var nodes = new ScriptedNodes(_ => Written());
        var builder = Builder("""{"ConnectionStrings:RestReplicas":"Endpoint=http://n1;Key=rr_key"}""");
        builder.Logging.AddProvider(logs).SetMinimumLevel(LogLevel.Information).AddFilter("Microsoft.Hosting", LogLevel.Warning);
        builder.Services.AddRestReplicas(builder.Configuration).ConfigurePrimaryHttpMessageHandler(() => nodes);

        using var host = await Start(builder);
        await Write(host.Services.GetRequiredService<ReplicaStore>());

        Assert.Equal("", logs.Text);
    }

    [Fact]
    public async Task The_API_key_is_sent_but_never_logged()
    {
        using var logs = new RecordingLogs();
        using var nodes = new ScriptedNodes(_ => Written()); // it checks that each request has the key
        var builder = Builder("""{"ConnectionStrings:RestReplicas":"Endpoint=http://n1;Key=rr_key"}""");
        builder.Logging.AddProvider(logs).SetMinimumLevel(LogLevel.Trace);
        builder.Services.AddHttpClient("earlier");
        builder.Services.AddRestReplicas(builder.Configuration)
            .ConfigurePrimaryHttpMessageHandler(() => nodes)
            .AddDefaultLogger()
            .RedactLoggedHeaders(_ => false);

        using var host = await Start(builder);
        await Write(host.Services.GetRequiredService<ReplicaStore>());

        Assert.Contains($"Idempotency-Key: {nodes.Received[^1].Key}", logs.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("rr_key", logs.Text, StringComparison.Ordinal);
    }

    private static HostApplicationBuilder Builder(string json)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        return builder;
    }

    private static async Task<IHost> Start(HostApplicationBuilder builder)
    {
        var host = builder.Build();
        try
        {
            await host.StartAsync(Cancelled);
            return host;
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    private static async Task Write(ReplicaStore store) =>
        await store.Collection<Counter>("counters").PutAsync("a", new("one", 1), cancellationToken: Cancelled);
}
