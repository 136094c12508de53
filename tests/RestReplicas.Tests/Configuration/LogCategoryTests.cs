using System.Reflection;
using Microsoft.Extensions.Logging;
using RestReplicas.Replication.Snapshots;

namespace RestReplicas.Tests.Configuration;

[Tier(Tier.Full)]
public sealed class LogCategoryTests : FolderTest
{
    internal static readonly string[] Released =
    [
        "RestReplicas.Api.Access.AccessLog",
        "RestReplicas.Api.Changes.ChangeFeedHandler",
        "RestReplicas.Api.Cluster.BackupHandler",
        "RestReplicas.Api.Cluster.ClusterEventsHandler",
        "RestReplicas.Api.Errors.ProblemMiddleware",
        "RestReplicas.Api.Limits.Admission",
        "RestReplicas.Api.Neighbours.LeaderSpreader",
        "RestReplicas.Api.Peers.PeerRequestHandler",
        "RestReplicas.Api.Peers.StreamReceiver",
        "RestReplicas.Backups.BackupSchedule",
        "RestReplicas.Lease.LeaseClient",
        "RestReplicas.Peers.PeerClient",
        "RestReplicas.Replication.ClaimKeeper",
        "RestReplicas.Replication.HiddenDocumentRemover",
        "RestReplicas.Replication.Node",
        "RestReplicas.Replication.SnapshotFetcher",
        "RestReplicas.Storage.DatabaseWriter",
        "RestReplicas.Storage.Snapshots.SnapshotCreator",
        "RestReplicas.Telemetry.EventJournal",
        "RestReplicas.Telemetry.TraceExporter",
        "RestReplicas.Warmup.FailoverWarmup",
    ];

    private static readonly Type[] Types = typeof(Program).Assembly.GetTypes();

    [Fact]
    public void All_released_categories_still_exist() => Assert.Empty(Released.Except(Types.Select(LogCategoryAttribute.Of)));

    [Fact]
    public void No_category_depends_on_the_name_of_a_type()
    {
        var constructors = Types.SelectMany(type => type.GetTypeInfo().DeclaredConstructors);
        var loggers = constructors.SelectMany(constructor => constructor.GetParameters()).Select(parameter => parameter.ParameterType)
            .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ILogger<>)).ToList();

        Assert.NotEmpty(loggers);
        Assert.All(loggers, logger => Assert.NotNull(LogCategoryAttribute.Of(logger.GenericTypeArguments[0])));
    }

    [Fact]
    public async Task A_level_is_set_by_the_released_name_of_a_category()
    {
        await using var node =
            await WebNode.StartAlone(Folder, ("Logging:LogLevel:RestReplicas.Storage.Snapshots.SnapshotCreator", "Debug"));

        Assert.True(node.Services.GetRequiredService<ILogger<SnapshotCreator>>().IsEnabled(LogLevel.Debug));
        Assert.False(node.Services.GetRequiredService<ILogger<LogCategoryTests>>().IsEnabled(LogLevel.Debug));
    }
}
