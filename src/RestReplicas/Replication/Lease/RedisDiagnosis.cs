using RestReplicas.Common;
using StackExchange.Redis;

namespace RestReplicas.Replication.Lease;

/// <summary>Finds out why a server gives no answer. The client library reports nearly all causes as a failed connection.</summary>
internal static class RedisDiagnosis
{
    private const byte TlsAlert = 0x15;
    private const int Silence = -1;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    /// <summary>The problem of the result continues a sentence that begins with the server's address. Sends no password.</summary>
    /// <param name="isConnected">Whether the library has a connection, so that the address and TLS are right.</param>
    public static async Task<Diagnostic> Explain(ConfigurationOptions options, bool isConnected)
    {
        // The library's connection also seems to stand if the server lacks the database.
        var responds = options.DefaultDatabase > 0
            ? new Diagnostic(
                $"responds, but not for database {options.DefaultDatabase}.",
                "Name a database that it has in Lease:Redis, or none. If it has that one, check its load, or raise Lease:CallLimit.")
            : new Diagnostic("responds, but not within Lease:CallLimit.", "Check its load, or raise that limit.");
        if (isConnected)
        {
            return responds;
        }

        if (options.ServiceName is { } service)
        {
            return new(
                "leads to no primary.", $"Check that the Sentinels run, that they monitor '{service}', and that this node reaches it.");
        }

        try
        {
            return await Ping(options.EndPoints[0]) switch
            {
                '+' or '-' when options.Ssl =>
                    new("does not use TLS.", "In Lease:Redis, write redis:// for rediss://, or leave out ssl=true."),
                '+' or '-' => responds,
                Silence =>
                    new("accepts connections, but does not answer.", "Check its load. If it uses TLS, write rediss:// in Lease:Redis."),
                null or TlsAlert when options.Ssl => new(
                    "ends the TLS connection.",
                    "If it demands a client certificate, configure it with 'tls-auth-clients no'. "
                    + "Otherwise check the database in Lease:Redis."),
                null or TlsAlert =>
                    new("closes the connection.", "If it uses TLS, write rediss:// in Lease:Redis. Otherwise check the port."),
                _ => new("is not a Redis server.", "Correct the port in Lease:Redis."),
            };
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            var error = (e as SocketException)?.SocketErrorCode ?? SocketError.TimedOut;
            return new($"{SocketErrors.Describe(error)}.", "Start it, open its firewall, or correct its address and port in Lease:Redis.");
        }
    }

    /// <summary>Returns the first byte of the response, or <see cref="Silence"/>; null if the server closes the connection.</summary>
    private static async Task<int?> Ping(EndPoint server)
    {
        using var timeout = new CancellationTokenSource(TimeLimit);
        using var socket = await HostNames.Connect(server, timeout.Token);
        try
        {
            await socket.SendAsync("*1\r\n$4\r\nPING\r\n"u8.ToArray(), timeout.Token);
            var first = new byte[1];
            return await socket.ReceiveAsync(first, timeout.Token) == 0 ? null : first[0];
        }
        catch (SocketException)
        {
            return null;
        }
        catch (OperationCanceledException)
        {
            return Silence;
        }
    }
}
