using RestReplicas.Api.Hosting;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Warmup;

namespace RestReplicas.CommandLine.Serve;

/// <summary>The command <c>serve</c>, which runs a node.</summary>
internal static class ServeCommand
{
    public const string Name = "serve";

    public static string Examples(Invocation invocation) => $"""
        Settings come from these places, and each overrides those above it:
          {Path.Combine(AppContext.BaseDirectory, "appsettings.json")}, which has every setting with its unit, range and default
          {invocation.SettingsFile ?? "appsettings.{environment}.json beside it"}
          environment variables: Node__Name=n1
          the command line: --Node:Name=n1

        A node needs a name, its addresses, a directory and the first voters. A cluster of one node:

          {invocation.Start} --Node:Name=n1 --Node:PublicUrl=http://127.0.0.1:8081 --Node:PeerUrl=http://127.0.0.1:9081 \
            --Node:DataDirectory=data/n1 --Cluster:Voters:n1=http://127.0.0.1:9081

        If Cluster:Voters lists the host name, the name and the addresses follow from that entry, with port 8081 for clients.
        """;

    public static CommandWithSettings Create(CommandHost host)
    {
        var command = new CommandWithSettings(Name, "Runs one node of a cluster until SIGTERM or Ctrl-C.", Examples(host.Invocation))
        {
            ReportsUnknownArguments = true,
        };
        command.SetAction(parsed => Run(host, [.. parsed.UnmatchedTokens], CancellationToken.None));
        return command;
    }

    /// <param name="stop">Stops the node, as SIGTERM does.</param>
    /// <returns>The exit code.</returns>
    public static int Run(CommandHost host, string[] settings, CancellationToken stop) =>
        CommandErrors.Explain(() => Serve(host, settings, stop), reason => StartFailure.Report(reason, host.Invocation, settings));

    public static WebApplication Build(CommandHost host, string[] settings)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = [SettingsRegistration.ReadOnce, .. settings],
            ContentRootPath = AppContext.BaseDirectory, // where appsettings.json is, whatever the working directory
        });
        host.Invocation.AddSettings(builder.Configuration);
        if (settings is [] && !FirstStart.HasNodeSettings(builder.Configuration))
        {
            throw new StartupException(FirstStart.Advice(host.Invocation));
        }

        return host.Compose(builder, settings);
    }

    private static async Task<int> Serve(CommandHost host, string[] settings, CancellationToken stop)
    {
        await using var app = Build(host, settings);
        FailoverWarmup.Start(app, builder => host.Compose(builder)); // in the background, once the node runs
        ShutdownTimeout.Start(app);
        app.Lifetime.ApplicationStarted.Register(() => LogStart(app.Services));
        await app.RunAsync(stop);
        return Environment.ExitCode;
    }

    private static void LogStart(IServiceProvider services)
    {
        var node = services.GetRequiredService<NodeOptions>();
        var log = services.GetRequiredService<ILogger<Node>>();
        if (services.GetRequiredService<DerivedSettings>() is { Values.Count: > 0 } derived)
        {
            log.Derived(derived);
        }

        if (SmallMachine.QuotaVariables is { } variables)
        {
            log.AdaptedToQuota(variables);
        }

        log.Listens(node.Name, node.PublicUrl, node.PeerUrl);
    }
}
