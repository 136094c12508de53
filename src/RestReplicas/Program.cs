using RestReplicas.Api;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Health;
using RestReplicas.Api.Hosting;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Swagger;
using RestReplicas.Backups;
using RestReplicas.CommandLine;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;

namespace RestReplicas;

/// <summary>The entry point. Registers the services of a node, and its middleware in the order in which requests pass through it.</summary>
public static class Program
{
    internal static CommandHost Host { get; } = new(Invocation.Direct, Compose);

    public static int Main(string[] args) => CommandTree.RunServer(args, Host);

    /// <summary>Makes a node of a builder whose content root is this assembly's folder. RestReplicas.Testing calls it by name.</summary>
    public static WebApplication Compose(WebApplicationBuilder builder, params string[] args)
    {
        builder.AddSettings(args); // appsettings.json < environment < command line; reports all errors together
        builder.AddNode(); // the replica: its data directory, its lease, its client for peers
        builder.AddPeers(); // requests from peers, and both listeners
        builder.AddBackups(); // on a schedule, and for clients
        builder.AddDocuments(); // the API for clients
        builder.AddCluster(); // the API for operators
        builder.AddOpenApi();
        builder.AddAccess(); // the allowed origins, host names and keys
        builder.AddCommonPolicies();

        var app = builder.Build();
        app.UseSharedServices();
        app.UsePeers(); // the peer listener ends here; below is for clients
        app.UseTraces(); // does nothing unless Traces:To is set
        app.UseTrustedProxies(); // the client's address, and the host and scheme that it used
        app.UseReplicaHeaders();
        app.UseEmptyHeadResponses();
        app.UseAccess();
        app.UseProblems();
        app.UseRouting();
        app.UseKeys();
        app.UseUrlRules(); // refuses invalid names and parameters
        app.MapDocuments(); // /v1
        app.MapCluster(); // /cluster
        app.MapHealth(); // /health
        app.MapMetrics(); // /metrics
        app.MapOpenApi(); // /swagger
        app.MapDashboard(); // /
        return app;
    }
}
