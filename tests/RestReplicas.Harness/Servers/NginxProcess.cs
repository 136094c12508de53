namespace RestReplicas.Harness.Servers;

/// <summary>
/// nginx as its Debian package and image start it: the template from compose/ is one file of several. Answers are compressed, as
/// many sites have it.
/// </summary>
internal sealed partial class NginxProcess : Balancer
{
    private readonly string _folder = TemporaryFolders.CreateFolder().FullName;

    /// <summary>The nodes under a path of a site, as another server in the same nginx publishes them.</summary>
    public string PrefixedUrl => $"http://{PrefixedAddress}/db";

    private string PrefixedAddress { get; } = $"127.0.0.1:{Ports.Free()}";

    /// <param name="settings">More of them, for all that it answers.</param>
    public static async Task<NginxProcess> Start(TestCluster cluster, string settings = "")
    {
        var proxy = new NginxProcess();
        var site = await File.ReadAllTextAsync(Configuration("nginx-once.conf.template"));
        foreach (var (name, value) in proxy.Variables(cluster, (_, url) => url.Authority))
        {
            site = site.Replace($"${{{name}}}", value, StringComparison.Ordinal); // as envsubst does
        }

        await File.WriteAllTextAsync(Path.Combine(proxy._folder, "restreplicas.conf"), site);
        var main = Path.Combine(proxy._folder, "nginx.conf");
        var page = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/operate/load-balancing.md"));
        await File.WriteAllTextAsync(main, proxy.Main(PrefixedSite().Match(page).Groups[1].Value, settings));
        await proxy.Start(new ChildProcess(Needs.Program("nginx"), ["-p", proxy._folder, "-c", main, "-e", "stderr"]));
        return proxy;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        TemporaryFolders.Delete(_folder);
    }

    /// <summary>One process, which can be ended by its id. As in Debian, another site is the default of the same port.</summary>
    private string Main(string prefixed, string settings) => $$"""
        daemon off;
        master_process off;
        pid nginx.pid;
        error_log stderr warn;
        events { worker_connections 4096; }
        http {
            access_log off;
            client_body_temp_path body;
            proxy_temp_path proxy;
            fastcgi_temp_path fastcgi;
            uwsgi_temp_path uwsgi;
            scgi_temp_path scgi;
            gzip on;
            gzip_types application/json;
            gzip_min_length 1;
            {{settings}}
            include restreplicas.conf;
            server {
                listen {{PrefixedAddress}};
                {{prefixed}}
            }
            server {
                listen {{Address}} default_server;
                server_name _;
                return 404;
            }
        }
        """;

    [GeneratedRegex("```nginx\n(location /db/.+?)```", RegexOptions.Singleline)]
    private static partial Regex PrefixedSite();
}
