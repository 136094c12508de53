using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>The store as a program's services have it.</summary>
public sealed class SettingsTests
{
    [Theory]
    [InlineData("00:00:10", 10)]
    [InlineData("36:00:00", 129_600)] // 36 days to .NET
    [InlineData("1.12:00:00", 129_600)]
    [InlineData("-00:00:00.001", -0.001)] // no limit
    public void Timeout_settings_are_parsed_as_durations_and_may_exceed_24_hours(string text, double seconds)
    {
        Assert.Equal((TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(1)), Times("Timeout", text));
        Assert.Equal((TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(seconds)), Times("NodeTimeout", text));
    }

    [Fact]
    public void A_timeout_without_units_is_refused_with_the_name_of_the_setting() =>
        Assert.Contains("RestReplicas:Timeout", Assert.Throws<FormatException>(() => Times("Timeout", "10")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(" , ")]
    [InlineData("n1:8081")]
    public void A_store_without_a_valid_node_URL_throws_ArgumentException(string nodes) =>
        Assert.Contains("http://n1:8081", Assert.Throws<ArgumentException>(() => new ReplicaStore(nodes)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_store_bypasses_the_default_resilience_handler_and_retries_by_itself()
    {
        var log = new Log();
        var nodes = new ScriptedNodes(got => got.Number == 1 ? Refusal(HttpStatusCode.ServiceUnavailable, "no-leader") : Written());
        var services = new ServiceCollection().AddSingleton<ILogger<ReplicaStore>>(log);
        services.ConfigureHttpClientDefaults(clients => clients.AddHttpMessageHandler(() => new ResilienceHandler()));
        var settings = Settings(("Nodes", "http://n1"), ("ApiKey", "rr_key"), ("NodeTimeout", "00:00:10"));
        services.AddRestReplicas(settings).ConfigurePrimaryHttpMessageHandler(() => nodes);
        await using var provider = services.BuildServiceProvider();

        await provider.GetRequiredService<ReplicaStore>().Collection<Counter>("counters").PutAsync("a", new("é", 1), cancellationToken: Cancelled);

        Assert.Equal("""{"owner":"é","count":1}""", nodes.Received[^1].Body);
        Assert.Matches(@"PUT /v1/counters/a .*http://n1 .*503.*No\.", Assert.Single(log.Lines));
    }

    private static IConfiguration Settings(params (string Name, string Value)[] settings) =>
        new ConfigurationBuilder().AddInMemoryCollection(settings.ToDictionary(setting => $"RestReplicas:{setting.Name}", setting => (string?)setting.Value)).Build();

    private static (TimeSpan Timeout, TimeSpan NodeTimeout) Times(string name, string value)
    {
        var services = new ServiceCollection();
        services.AddRestReplicas(Settings((name, value)));
        var options = services.BuildServiceProvider().GetRequiredService<IOptions<ReplicaStoreOptions>>().Value;
        return (options.Timeout, options.NodeTimeout);
    }

    /// <summary>Named as the one that templates add to every client.</summary>
    private sealed class ResilienceHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => throw new InvalidOperationException("It is not to be asked.");
    }

    private sealed class Log : ILogger<ReplicaStore>
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Lines.Add(formatter(state, exception));
    }
}
