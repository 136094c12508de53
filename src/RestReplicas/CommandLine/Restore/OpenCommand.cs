using System.CommandLine;
using Microsoft.AspNetCore.Connections;
using RestReplicas.Api.Hosting;
using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Keys;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.CommandLine.Restore;

/// <summary>
/// <c>RestReplicas open</c>: shows an earlier state as a replica of its own, so that nobody has to restore a cluster to look at it. The
/// replica's time is frozen, so documents that have expired since then are still visible.
/// </summary>
internal static class OpenCommand
{
    /// <summary>The name of the replica and of its cluster, which its pages show.</summary>
    private const string Name = "opened";

    /// <summary>All scopes, so that a refused write says that the replica is read-only.</summary>
    private const string Scopes = "read,write,monitor,admin";

    private const string Examples = """
        --from is required. The replica listens on 127.0.0.1 until Ctrl-C.
        The settings and the exit codes are those of 'recover', whose --help explains them.

        No cluster is contacted or changed. Requests need the API key that the command prints. The data is in the folder for temporary
        files (TMPDIR), not encrypted, until the command ends or its terminal is closed. After kill -9, the next 'open' removes the data.

        Examples:
          restreplicas open --from /mnt/backups --at 2026-12-22T18:26 --Backups:KeyFile=backup.key
        """;

    public static CommandWithSettings Create(CommandHost host)
    {
        var command = new CommandWithSettings(
            "open", "Shows an earlier state from the backups, as a read-only replica on this machine.", Examples);
        RestoreOptions.ForSource().ForEach(command.Add);
        foreach (var ignored in RestoreOptions.ForNode())
        {
            ignored.Hidden = true; // so that a command line of 'recover' works here, too
            command.Add(ignored);
        }

        command.SetAction(parsed => CommandErrors.Explain(() => Run(parsed, host)));
        return command;
    }

    /// <summary>Throws <see cref="StartupException"/> with a sentence for the operator if it refuses.</summary>
    /// <returns>The exit code.</returns>
    private static async Task<int> Run(ParseResult parsed, CommandHost host)
    {
        using var temporary = new TemporaryData();
        temporary.RemoveAbandoned();
        var arguments = RestoreOptions.Read(parsed, host.FindBackupSettings(parsed), temporary.Data, Name);
        if (arguments.From is null)
        {
            throw new StartupException("--from is required: a backup, or the directory or bucket with the backups.");
        }

        var restorer = new Restorer(arguments) { IsForReading = true };
        if (arguments.IsDryRun)
        {
            var (planned, _) = await restorer.DryRun(disk: null, temporary.CreateData);
            RecoverCommand.PrintPlan(planned);
            return planned.ExitCode;
        }

        var (state, plan) = await Restore(restorer, temporary.Data);
        foreach (var note in plan.Notes)
        {
            Console.WriteLine(note);
        }

        if (plan.Missing is { } missing)
        {
            await Console.Error.WriteLineAsync($"The state is incomplete: it ends at {state.Last}. {missing}");
        }

        if (StandardOutput.IsClosed())
        {
            throw new StartupException("The standard output is closed, so nobody can read the replica's address. It is not started.");
        }

        var key = KeyEntries.Add([], Name, Scopes);
        await using var app = await Start(host, temporary, key);
        var node = app.Services.GetRequiredService<INodeView>();
        await node.WaitForStatus(status => status.Leads, TimeSpan.FromMinutes(1), app.Lifetime.ApplicationStopping);
        var url = node.Status.Address.PublicUrl;
        var time = DateTimeOffset.FromUnixTimeMilliseconds(state.LastTimestamp);
        Console.WriteLine($"API key: {key}");
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{url} shows the state after {state.Last}, of {time:yyyy-MM-dd HH:mm:ss} UTC. Ctrl-C ends and removes it."));
        await app.WaitForShutdownAsync();
        return plan.ExitCode;
    }

    private static async Task<Restored> Restore(Restorer restorer, string data)
    {
        using var directory = DataDirectory.Recovery.IntoEmpty(data);
        directory.Begin();
        return await restorer.Restore(directory, new(Name, new(Name)));
    }

    /// <summary>Another program can take a free port before the replica binds it. The replica then tries other ports.</summary>
    private static async Task<WebApplication> Start(CommandHost host, TemporaryData temporary, string key)
    {
        const int Attempts = 5;
        for (var attempt = 1; ; attempt++)
        {
            var app = Build(host, temporary.Data, key);
            try
            {
                app.Use(ReadOnlyMiddleware.Serve);
                ShutdownTimeout.Start(app);
                temporary.StopOnSignal(app.Lifetime.StopApplication);
                await app.StartAsync();
                return app;
            }
            catch (Exception e)
            {
                await app.DisposeAsync();
                if (attempt == Attempts || e is not IOException { InnerException: AddressInUseException })
                {
                    throw;
                }
            }
        }
    }

    private static WebApplication Build(CommandHost host, string data, string key)
    {
        var url = FreeUrl();
        var peerUrl = FreeUrl();
        var options = new WebApplicationOptions { Args = [SettingsRegistration.ReadOnce], ContentRootPath = AppContext.BaseDirectory };
        var builder = WebApplication.CreateBuilder(options);
        builder.Configuration.Sources.Clear(); // these sources configure a node of the real cluster
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Cluster:Name"] = Name,
            [$"Cluster:Voters:{Name}"] = peerUrl,
            ["Cluster:Secret"] = RandomNumberGenerator.GetHexString(64),
            [$"Access:Keys:{Name}:Hash"] = KeyEntries.HashOf(key),
            [$"Access:Keys:{Name}:Scopes"] = Scopes,
            ["Node:Name"] = Name,
            ["Node:PublicUrl"] = url,
            ["Node:PeerUrl"] = peerUrl,
            ["Node:DataDirectory"] = data,
            ["Logging:LogLevel:Default"] = "Warning",
        });
        builder.Services.AddSingleton(new NodeMode(HoldsBootstrap: false, StopsTime: true));
        return host.Compose(builder);
    }

    private static string FreeUrl()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return $"http://{listener.LocalEndpoint}";
    }
}
