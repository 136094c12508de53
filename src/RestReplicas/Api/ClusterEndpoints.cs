using RestReplicas.Api.Access;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Neighbours;
using RestReplicas.Telemetry;

namespace RestReplicas.Api;

/// <summary>Maps the administrative routes under <c>/cluster</c>. Every node serves them.</summary>
public static class ClusterEndpoints
{
    private static readonly string[] Read = [HttpMethods.Get, HttpMethods.Head];

    public static WebApplicationBuilder AddCluster(this WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<NeighbourClusters>();
        builder.Services.AddHostedService<LeaderSpreader>();
        builder.Services.AddSingleton<ClusterStatusCollector>();
        builder.Services.AddSingleton<NodeReporter>();
        builder.Services.AddSingleton<FolderReporter>();
        builder.Services.AddSingleton<SettingsMonitor>();
        builder.Services.AddHostedService(provider => provider.GetRequiredService<SettingsMonitor>());
        builder.Services.AddSingleton<EventJournal>();
        builder.Services.AddHostedService<ClusterEventRecorder>();
        builder.Services.AddSingleton<ClusterEventsHandler>();
        builder.Services.AddSingleton<MembershipHandler>();
        builder.Services.AddSingleton<BackupHandler>();
        builder.Services.AddSingleton<CompactionHandler>();
        builder.Services.AddSingleton<RevocationHandler>();
        builder.Services.AddSingleton<MetricsCollector>();
        return builder;
    }

    public static void MapCluster(this IEndpointRouteBuilder routes)
    {
        var cluster = routes.MapGroup("/cluster").WithTags("Cluster");

        cluster.MapMethods("/", Read, GetCluster).WithMetadata(ClusterDocs.Cluster, KeyRequirement.Monitor, new NoParameters());
        cluster.MapMethods("/events", Read, (HttpContext context, ClusterEventsHandler events) => events.Get(context))
            .WithMetadata(ClusterDocs.Events, KeyRequirement.Monitor, new NoParameters());
        cluster.MapMethods("/history", Read, RecordedEventsHandler.Get).WithMetadata(ClusterDocs.History, KeyRequirement.Monitor);
        cluster.MapPost("/transfer", (HttpContext context, MembershipHandler members) => members.Transfer(context))
            .WithMetadata(ClusterDocs.Transfer, KeyRequirement.Admin);
        cluster.MapPut("/voters/{name}", AddVoter).WithMetadata(ClusterDocs.AddVoter, KeyRequirement.Admin, new NoParameters());
        cluster.MapDelete("/voters/{name}", RemoveVoter).WithMetadata(ClusterDocs.RemoveVoter, KeyRequirement.Admin, new NoParameters());
        cluster.MapPost("/level", (HttpContext context, MembershipHandler members) => members.RaiseLevel(context))
            .WithMetadata(ClusterDocs.Level, KeyRequirement.Admin, new NoParameters());
        cluster.MapMethods("/revocations", Read, (HttpContext context, RevocationHandler revocations) => revocations.Get(context))
            .WithMetadata(RevocationDocs.Get, KeyRequirement.Monitor, new NoParameters());
        cluster.MapPost("/revocations", (HttpContext context, RevocationHandler revocations) => revocations.Post(context))
            .WithMetadata(RevocationDocs.Post, KeyRequirement.Admin, new NoParameters());
        cluster.MapGet("/backup", (HttpContext context, BackupHandler backups) => backups.Answer(context))
            .WithMetadata(ClusterDocs.Backup, KeyRequirement.Admin);
        cluster.MapPost("/compact/{name}", (string name, HttpContext context, CompactionHandler handler) => handler.Post(name, context))
            .WithMetadata(ClusterDocs.Compact, KeyRequirement.Admin);
        cluster.MapMethods("/queries", Read, (HttpContext context, QueryStatisticsHandler queries) => queries.Get(context))
            .WithMetadata(ClusterDocs.Queries, KeyRequirement.Admin);
        cluster.MapMethods("/rolled-back", Read, RolledBackHandler.Get).WithMetadata(ClusterDocs.RolledBack, KeyRequirement.Admin);
    }

    private static Task<IResult> AddVoter(string name, HttpContext context, MembershipHandler members) =>
        members.Change(name, votes: true, context);

    private static Task<IResult> RemoveVoter(string name, HttpContext context, MembershipHandler members) =>
        members.Change(name, votes: false, context);

    private static async Task<IResult> GetCluster(HttpContext context, ClusterStatusCollector collector)
    {
        context.Response.Headers.CacheControl = "no-store";
        return TypedResults.Ok(await collector.Take(context.RequestAborted));
    }
}
