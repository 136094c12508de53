using RestReplicas.Api;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Health;
using RestReplicas.Api.Hosting;
using RestReplicas.Api.Http;
using RestReplicas.Api.Swagger;
using RestReplicas.Backups;
using RestReplicas.CommandLine;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Warmup;

namespace RestReplicas;

/// <summary>The entry point. Registers the services of a node, and its middleware in the order in which requests pass through it.</summary>
public static class Program
{
    public static Task<int> Main(string[] args) => Run(args, Invocation.Direct);

    /// <param name="stop">Stops a node, as SIGTERM does.</param>
    public static async Task<int> Run(string[] args, Invocation invocation, CancellationToken stop = default)
    {
        try
        {
            switch (args)
            {
                case [.., "--version"]:
                    Console.WriteLine(ProductVersion.Version);
                    return 0;
                case ["--help" or "-h" or "-?"]:
                    Console.WriteLine(invocation.Help);
                    return 0;
                case ["recover", .. var asked]:
                    return await RecoverCommand.Run(asked, invocation);
                case ["open", .. var asked]:
                    return await OpenCommand.Run(asked, invocation, builder => Compose(builder));
                case ["backups", .. var asked]:
                    await BackupsCommand.Run(asked, invocation, Console.Out);
                    return 0;
                case ["key", .. var words]:
                    KeyCommand.Run(words, invocation, Console.Out, Console.Error);
                    return 0;
            }

            await using var app = Build(args, invocation);
            FailoverWarmup.Start(app, builder => Compose(builder)); // in the background, once the node runs
            ShutdownTimeout.Start(app);
            await app.RunAsync(stop);
            return Environment.ExitCode;
        }
        catch (OperationCanceledException)
        {
            return 0; // asked to stop while it was still starting
        }
        catch (Exception e) when (StartupErrors.Explain(e) is { } sentences)
        {
            await Console.Error.WriteLineAsync(sentences);
            return 1;
        }
    }

    public static WebApplication Build(string[] args, Invocation? invocation = null)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = [SettingsRegistration.ReadOnce, .. args],
            ContentRootPath = AppContext.BaseDirectory, // where appsettings.json is, whatever the working directory
        });
        invocation?.AddSettings(builder.Configuration);
        return Compose(builder, args);
    }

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
