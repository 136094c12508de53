using Garnet;
using Garnet.server;

namespace RestReplicas.Local.LocalCluster;

/// <summary>The Redis for the lease: Garnet in this process, a server that is already running, or none.</summary>
/// <param name="Address">As host:port; null if leaders are elected without a lease.</param>
/// <param name="Description">For the user.</param>
internal sealed record LocalRedis(string? Address, string Description, GarnetServer? Own = null) : IDisposable
{
    public static LocalRedis Prepare(StartOptions options) => options.Redis switch
    {
        StartOptions.OwnRedis => Start(),
        StartOptions.NoRedis => new(null, "no Redis, as asked: leaders are elected without a lease"),
        var address => new(address, IsReachable(address)
            ? $"the one at {address}"
            : $"the one at {address}, which does not answer now: until it does, leaders are elected without a lease"),
    };

    public void Dispose() => Own?.Dispose();

    /// <summary>
    /// Starts a server that listens only on the loopback interface, and never writes to disk, even if a client requests a save.
    /// </summary>
    private static LocalRedis Start()
    {
        try
        {
            // Check that Lua loads. Without it, the server would start but never answer a script.
            new KeraLua.Lua().Dispose();
        }
        catch (DllNotFoundException)
        {
            return new LocalRedis(
                Address: null,
                "none, because Garnet does not run on this system: leaders are elected without a lease (--redis host:port names another)");
        }

        // The system chooses a free port. This socket holds the port until just before Garnet binds it, because on Windows, Garnet
        // cannot share its port with another socket.
        using var held = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        held.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var address = (IPEndPoint)held.LocalEndPoint!;
        var server = new GarnetServer(new GarnetServerOptions
        {
            EndPoints = [address],
            EnableLua = true,
            LuaTransactionMode = true, // Otherwise scripts run concurrently, and two of them could both find the lease free.
            LuaOptions = new(),
            DeviceFactoryCreator = new Tsavorite.core.NullNamedDeviceFactoryCreator(),
            QuietMode = true,
        });
        held.Close();
        server.Start();
        return new(address.ToString(), $"Garnet, a compatible server, in this process, on port {address.Port}", server);
    }

    private static bool IsReachable(string address)
    {
        var colon = address.LastIndexOf(':');
        var host = address[..colon];
        var port = int.Parse(address[(colon + 1)..], CultureInfo.InvariantCulture);
        using var client = new TcpClient();
        Task.WaitAny([client.ConnectAsync(host, port)], TimeSpan.FromSeconds(1));
        return client.Connected;
    }
}
