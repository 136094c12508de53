using RestReplicas.Operations.Common;

namespace RestReplicas.Local.LocalCluster;

/// <summary>TCP ports on the loopback interface.</summary>
internal static class Ports
{
    /// <summary>Runs before anything starts, so that the user gets one clear message instead of several logs with errors.</summary>
    /// <exception cref="UserErrorException">A port is not available.</exception>
    public static void Check(StartOptions options)
    {
        var last = options.Plans[^1].Members[^1].PeerPort;
        if (last > ushort.MaxValue)
        {
            throw new UserErrorException(
                $"--port {options.Port} leaves no room for {options.Clusters} clusters, "
                + $"which need ports up to {last}: the highest is {ushort.MaxValue}.");
        }

        foreach (var member in options.Plans.SelectMany(plan => plan.Members))
        {
            CheckAvailable(member.Port, member, "clients");
            CheckAvailable(member.PeerPort, member, "its peers");
        }
    }

    private static void CheckAvailable(int port, Member member, string use)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new UserErrorException(
                $"Port {port} of 127.0.0.1, which {member.Title} needs for {use}, is taken by another program; choose others with --port.");
        }
        catch (SocketException error)
        {
            throw new UserErrorException(
                $"Cannot listen on port {port} of 127.0.0.1, which {member.Title} needs for {use}: "
                + $"{error.Message.TrimEnd('.')}; choose others with --port.");
        }
    }
}
