using System.Reflection;
using System.Runtime.Loader;
using Microsoft.AspNetCore.Builder;

namespace RestReplicas.Testing;

/// <summary>
/// Loads the server and its packages from a folder of their own; only .NET and ASP.NET Core are shared with the test. So the program
/// under test keeps its own versions of SQLite, Redis' client and Microsoft.OpenApi. As a dependency, the last one would even keep a
/// project with Microsoft.AspNetCore.OpenApi from being restored.
/// </summary>
internal sealed class ServerLoadContext : AssemblyLoadContext
{
    /// <summary>All servers of a process share one context, so that their code is compiled once.</summary>
    private static readonly Lazy<Func<WebApplicationBuilder, string[], WebApplication>> ComposeMethod = new(LoadComposeMethod);

    private readonly AssemblyDependencyResolver _resolver;

    private ServerLoadContext(string server)
        : base("RestReplicas.Server") => _resolver = new AssemblyDependencyResolver(server);

    /// <summary>The folder into which the build has copied the server.</summary>
    public static string Folder { get; } = Path.Combine(AppContext.BaseDirectory, "RestReplicas.Server");

    /// <summary>The server's assembly.</summary>
    private static string ServerFile => Path.Combine(Folder, "RestReplicas.dll");

    /// <summary>Throws if the build has not copied the server.</summary>
    public static void CheckFolder()
    {
        if (!File.Exists(ServerFile))
        {
            throw new FileNotFoundException(
                $"The server is not in {Folder}. The package RestReplicas.Testing copies it there when the test project is built: "
                + "reference the package without excluding its assets 'buildTransitive', and copy that folder with the tests.",
                ServerFile);
        }
    }

    /// <summary>Adds the services and routes of a node to the builder, and builds it.</summary>
    public static WebApplication Compose(WebApplicationBuilder builder) => ComposeMethod.Value(builder, []);

    protected override Assembly? Load(AssemblyName assemblyName) =>
        _resolver.ResolveAssemblyToPath(assemblyName) is { } path ? LoadFromAssemblyPath(path) : null;

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

    private static Func<WebApplicationBuilder, string[], WebApplication> LoadComposeMethod()
    {
        var server = new ServerLoadContext(ServerFile).LoadFromAssemblyPath(ServerFile);
        var compose = server.GetType("RestReplicas.Program", throwOnError: true)!.GetMethod("Compose")!;
        return compose.CreateDelegate<Func<WebApplicationBuilder, string[], WebApplication>>();
    }
}
