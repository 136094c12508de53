using RestReplicas.Api.Batches;
using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Changes;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Constraints;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Erasures;
using RestReplicas.Api.FirstMatches;
using RestReplicas.Api.History;
using RestReplicas.Api.Hosting;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Indexes;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Patches;
using RestReplicas.Api.Peers;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Retries;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.Erasures;
using RestReplicas.Documents.FirstMatches;
using RestReplicas.Documents.Guard;
using RestReplicas.Documents.History;
using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Maintenance;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication;
using RestReplicas.Scheduling;

namespace RestReplicas.Api;

/// <summary>Registers the services and the middleware behind <see cref="V1Endpoints"/>.</summary>
public static class ApiRegistration
{
    public static WebApplicationBuilder AddDocuments(this WebApplicationBuilder builder)
    {
        builder.Services
            .AddSingleton<MatcherPolicy, DocumentRoutePolicy>()
            .AddSingleton<HttpForwarder>()
            .AddSingleton<LeaderChanges>()
            .AddSingleton<ForwardedPorts>()
            .AddSingleton<RedirectPolicy>()
            .AddSingleton<LeaderPortWatch>()
            .AddSingleton<LeaderRouter>()
            .AddSingleton<SessionCookie>()
            .AddSingleton<ReadWaiter>()
            .AddSingleton<ReadCoordinator>()
            .AddSingleton<DocumentReadHandler>()
            .AddSingleton<CollectionListHandler>()
            .AddSingleton<QueryHandler>()
            .AddSingleton<QueryWork>()
            .AddSingleton<QueryCosts>()
            .AddSingleton<QueryStatistics>()
            .AddSingleton<QueryStatisticsHandler>()
            .AddSingleton<AggregationHandler>()
            .AddSingleton<PositionHandler>()
            .AddSingleton<ClientIdentifier>()
            .AddSingleton<LimitSettings>()
            .AddSingleton<Admission>()
            .AddSingleton<RequestWork>()
            .AddSingleton<RequestBodyReader>()
            .AddSingleton<QueryBodyReader>()
            .AddSingleton<RepeatedWrites>()
            .AddSingleton<WriteCoordinator>()
            .AddSingleton<DocumentWriteHandler>()
            .AddSingleton<WriteHints>()
            .AddSingleton<ChangeTail>()
            .AddSingleton<FeedPageReader>()
            .AddSingleton<ChangeFeedHandler>()
            .AddSingleton<PatchBodyReader>()
            .AddSingleton<IndexHandler>()
            .AddSingleton<SchemaHandler>()
            .AddSingleton<ValidationHandler>()
            .AddSingleton<HistoryHandler>()
            .AddSingleton<RestorePointFinder>()
            .AddSingleton<RestoreHandler>()
            .AddSingleton<ErasureHandler>()
            .AddSingleton<VersionSearchHandler>()
            .AddSingleton<BatchHandler>()
            .AddSingleton<FirstMatchHandler>()
            .AddSingleton<BulkChangeHandler>();

        // The layer below, which the handlers call.
        builder.Services
            .AddSingleton<Scheduler>()
            .AddSingleton<QueryRunner>()
            .AddSingleton<DocumentLocks>()
            .AddSingleton<SchemaChecker>()
            .AddSingleton<IgnoredArrayChecker>()
            .AddSingleton<WritePreparer>()
            .AddSingleton<CommandProposer>()
            .AddSingleton<LockedWriter>()
            .AddSingleton<ChainedWriter>()
            .AddSingleton<DocumentWriter>()
            .AddSingleton<DocumentPatcher>()
            .AddSingleton<FirstMatchWriter>()
            .AddSingleton<ClusterClock>()
            .AddSingleton<RuleRunner>()
            .AddSingleton<VersionFinder>()
            .AddSingleton<ErasureWriter>()
            .AddSingleton<RestorePointWaiter>()
            .AddSingleton<HistoryMonitor>()
            .AddHostedService(services => services.GetRequiredService<HistoryMonitor>())
            .AddHostedService<HiddenDocumentRemover>()
            .AddHostedService<UniqueEntryKeeper>()
            .AddSingleton<BulkChangeReader>()
            .AddSingleton<BulkChangeWriter>();
        return builder;
    }

    /// <summary>
    /// Adds the <c>Replica-*</c> headers to every response under <c>/v1</c>, including errors and unknown routes. While the node stops,
    /// also adds <c>Connection: close</c> to every response.
    /// </summary>
    public static IApplicationBuilder UseReplicaHeaders(this IApplicationBuilder app)
    {
        var node = app.ApplicationServices.GetRequiredService<INodeView>();
        var session = app.ApplicationServices.GetRequiredService<SessionCookie>();
        session = session.IsOn ? session : null;
        var connections = app.ApplicationServices.GetRequiredService<ConnectionListenerFactory>();
        return app.Use((context, next) =>
        {
            connections.CloseWhenDraining(context.Response);
            if (context.Request.Path.StartsWithSegments("/v1"))
            {
                PathPrefix.Attach(context);
                ReplicaHeaders.Attach(context, node, session);
            }

            return next(context);
        });
    }
}
