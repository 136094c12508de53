namespace RestReplicas.Harness.Servers;

internal sealed partial class HaproxyProcess : Balancer
{
    private readonly string _resolvers = Path.GetTempFileName();
    private readonly string _configurationCopy = Path.GetTempFileName();

    /// <summary>The variables of its file, which scripts take, too.</summary>
    public IReadOnlyDictionary<string, string?> Environment { get; private set; } = new Dictionary<string, string?>();

    /// <param name="configuration">The name of a file in compose/.</param>
    /// <param name="names">Knows the nodes' names, and is asked again and again, as Docker's is; null: names of /etc/hosts, or addresses.</param>
    /// <param name="others">More variables of its file, such as those of other clusters. Null unsets a variable.</param>
    public static async Task<HaproxyProcess> Start(
        TestCluster cluster, string configuration = "haproxy/haproxy.cfg", NameServer? names = null,
        IReadOnlyDictionary<string, string?>? others = null)
    {
        var proxy = new HaproxyProcess();
        await File.WriteAllTextAsync(proxy._resolvers, names is null ? "" : $"resolvers test\n    nameserver test {names.Address}\n    hold valid 2s\n");
        var composed = await OptionsForNames();
        var variables = proxy.Variables(
            cluster,
            (node, url) => names is not null ? string.Create(CultureInfo.InvariantCulture, $"{node.Name}:{url.Port} {composed}")
                : url.Host == "127.0.0.1" ? string.Create(CultureInfo.InvariantCulture, $"ipv4@localhost:{url.Port}")
                : url.Authority);
        foreach (var (name, value) in others ?? new Dictionary<string, string?>())
        {
            variables[name] = value;
        }

        proxy.Environment = variables;
        var file = cluster.HasLongTimeouts
            ? await proxy.CopyWithLongCheckTimeout(Configuration(configuration))
            : Configuration(configuration);
        await proxy.Start(new ChildProcess(Needs.Program("haproxy"), ["-db", "-f", file, "-f", proxy._resolvers], variables));
        return proxy;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        File.Delete(_resolvers);
        File.Delete(_configurationCopy);
    }

    /// <summary>
    /// Returns the options of compose.yaml, changed so that only the test's name server is asked. The system may know a name such as "n1"
    /// as another machine, which would then get the first requests.
    /// </summary>
    private static async Task<string> OptionsForNames()
    {
        var options = Options().Match(await File.ReadAllTextAsync(Configuration("compose.yaml"))).Groups[1].Value
            .Replace("resolvers system", "resolvers test", StringComparison.Ordinal)
            .Replace("init-addr last,libc,none", "init-addr none", StringComparison.Ordinal);
        Assert.Matches("resolvers test .*init-addr none$", options);
        return options;
    }

    /// <summary>
    /// While all nodes are late to answer a health check, HAProxy refuses requests. With this copy it waits for nodes that stall, and
    /// still finds dead ones immediately.
    /// </summary>
    private async Task<string> CopyWithLongCheckTimeout(string file)
    {
        await File.WriteAllTextAsync(_configurationCopy, CheckTimeout().Replace(await File.ReadAllTextAsync(file), "timeout check 30s"));
        return _configurationCopy;
    }

    [GeneratedRegex("timeout check .*")]
    private static partial Regex CheckTimeout();

    /// <summary>What the composed HAProxy is told about names.</summary>
    [GeneratedRegex("RESTREPLICAS_N1: n1:8081 (.+)")]
    private static partial Regex Options();
}
