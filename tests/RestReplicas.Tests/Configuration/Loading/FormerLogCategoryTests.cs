using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration.Loading;

public sealed class FormerLogCategoryTests
{
    private const string Node = "RestReplicas.Replication.Node";
    private const string ChangeFeed = "RestReplicas.Api.Changes.ChangeFeedHandler";
    private const string Problems = "RestReplicas.Api.Errors.ProblemMiddleware";
    private const string Warmup = "RestReplicas.Warmup.FailoverWarmup";
    private const string PeerRequests = "RestReplicas.Api.Peers.PeerRequestHandler";
    private const string Snapshots = "RestReplicas.Replication.SnapshotFetcher";
    private const string Lease = "RestReplicas.Lease.LeaseClient";
    private const string Store = "RestReplicas.Storage.DatabaseWriter";

    [Theory]
    [InlineData("RestReplicas.Cluster", Node)]
    [InlineData("RestReplicas.Cluster.Node", Node)]
    [InlineData("restreplicas.cluster.*", Node)]
    [InlineData("RestReplicas.Documents", Problems)]
    [InlineData("RestReplicas.Documents", ChangeFeed)]
    [InlineData("RestReplicas.Documents.Feeds", ChangeFeed)]
    [InlineData("RestReplicas.Rehearsing", Warmup)]
    [InlineData("RestReplicas.Peers", PeerRequests)]
    [InlineData("RestReplicas.Peers", Snapshots)]
    [InlineData("RestReplicas.Lease", Lease)]
    [InlineData("RestReplicas.Lease.LeaseContender", Lease)]
    [InlineData("RestReplicas.Storage", Store)]
    [InlineData("RestReplicas.Storage.ReplicaStore", Store)]
    public void A_log_level_set_for_a_former_category_name_applies_to_the_renamed_category(string former, string current)
    {
        Assert.False(IsLogged(current, LogLevel.Critical, (former, "None")));
        Assert.False(IsLogged(current, LogLevel.Debug));
        Assert.True(IsLogged(current, LogLevel.Debug, (former, "Debug")));
    }

    [Fact]
    public void A_log_level_set_for_a_former_category_name_does_not_affect_other_categories()
    {
        Assert.True(IsLogged(Problems, LogLevel.Information, ("RestReplicas.Documents.Feeds", "None")));
        Assert.True(IsLogged(Node, LogLevel.Information, ("RestReplicas.Documents", "None")));
    }

    [Fact]
    public void The_log_level_of_the_most_specific_former_category_name_wins()
    {
        Assert.True(IsLogged(ChangeFeed, LogLevel.Debug, ("RestReplicas.Documents", "None"), ("RestReplicas.Documents.Feeds", "Debug")));
        Assert.True(IsLogged(Node, LogLevel.Debug, ("RestReplicas", "None"), ("RestReplicas.Cluster", "Debug")));
    }

    [Fact]
    public void A_log_level_for_the_current_category_name_overrides_the_level_for_the_former_name() =>
        Assert.True(IsLogged(Node, LogLevel.Debug, ("RestReplicas.Cluster.Node", "None"), ("RestReplicas.Replication", "Debug")));

    [Fact]
    public void Every_renamed_log_category_exists() =>
        Assert.All(FormerLogCategories.Renamed, renamed => Assert.Contains(renamed.Current, LogCategoryTests.Released));

    private static bool IsLogged(string category, LogLevel level, params (string Category, string Level)[] levels)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(SettingsTests.Valid);
        builder.Configuration.AddInMemoryCollection(levels.Select(l => KeyValuePair.Create($"Logging:LogLevel:{l.Category}", (string?)l.Level)));
        builder.AddSettings();
        using var log = new RecordingLogger();
        builder.Logging.ClearProviders().AddProvider(log);
        using var services = builder.Services.BuildServiceProvider();
        services.GetRequiredService<ILoggerFactory>().CreateLogger(category).Log(level, default, "a line", null, (text, _) => text);
        return log.Text.Contains("a line", StringComparison.Ordinal);
    }
}
