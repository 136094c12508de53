using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RestReplicas.Testing;

/// <summary>
/// Builds a node that is a guest in its process: it reads no environment variables or settings files, logs nothing, leaves signals to the
/// test runner, and ignores the test's culture.
/// </summary>
internal static class TestNodeHost
{
    private const string NodeName = "test";

    public static WebApplication Build(string url, string peerUrl, string folder, IReadOnlyDictionary<string, string?> settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = ServerLoadContext.Folder });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRouting();
        builder.Services.AddSingleton<IHostLifetime, GuestLifetime>();
        builder.Services.AddSingleton<IStartupFilter, InvariantCultureFilter>();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Storage:Reserve"] = "0", // otherwise a file of 64 MiB for each test
            ["Replication:SaveLimit"] = "00:01:00", // a busy disk must not depose the leader
        });
        builder.Configuration.AddInMemoryCollection(settings);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Node:Name"] = NodeName,
            ["Node:PublicUrl"] = url,
            ["Node:PeerUrl"] = peerUrl,
            ["Node:DataDirectory"] = folder,
            [$"Cluster:Voters:{NodeName}"] = peerUrl,
        });
        return ServerLoadContext.Compose(builder);
    }

    /// <summary>Replaces the default lifetime, which takes Ctrl-C and SIGTERM from the test runner.</summary>
    private sealed class GuestLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>Serves requests in the invariant culture, which is the only one in the server's own process.</summary>
    private sealed class InvariantCultureFilter : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use(async (context, serve) =>
            {
                CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
                await serve(context).ConfigureAwait(false);
            });
            next(app);
        };
    }
}
