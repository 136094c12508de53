namespace RestReplicas.Harness.Servers;

/// <summary>A real DNS server that knows nodes by their names, as Docker's does. /etc/hosts does not know them.</summary>
internal sealed class NameServer : IAsyncDisposable
{
    private const int ReadAgain = 1; // SIGHUP

    private readonly string _hosts = Path.GetTempFileName();
    private readonly int _port = Ports.Free();
    private readonly ChildProcess _process;

    private NameServer(IEnumerable<(string Name, string Address)> hosts)
    {
        Write(hosts);
        _process = new(
            Needs.Program("dnsmasq"),
            [
                "--keep-in-foreground", $"--user={Environment.UserName}", "--conf-file=/dev/null", "--pid-file=", "--log-facility=-", "--log-queries", "--listen-address=127.0.0.1", "--bind-interfaces",
                string.Create(CultureInfo.InvariantCulture, $"--port={_port}"), "--no-resolv", "--local=/#/", "--no-hosts", $"--addn-hosts={_hosts}",
            ]);
    }

    /// <summary>As HAProxy's configurations have it: 127.0.0.1:5300.</summary>
    public string Address => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_port}");

    public static async Task<NameServer> Start(IEnumerable<(string Name, string Address)> hosts)
    {
        var server = new NameServer(hosts);
        await server._process.WaitForLine(" names");
        return server;
    }

    /// <summary>Forgets all others.</summary>
    public void SetHosts(IEnumerable<(string Name, string Address)> hosts)
    {
        Write(hosts);
        _process.Signal(ReadAgain);
    }

    public Task WaitForQuery(string name) => _process.WaitForLine($"query[A] {name} ");

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        File.Delete(_hosts);
    }

    private void Write(IEnumerable<(string Name, string Address)> hosts) => File.WriteAllLines(_hosts, hosts.Select(host => $"{host.Address} {host.Name}"));
}
