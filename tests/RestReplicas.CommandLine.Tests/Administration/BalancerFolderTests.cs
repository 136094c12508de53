using System.Security.Cryptography.X509Certificates;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.Administration;

public sealed class BalancerFolderTests : ClusterFolderTest
{
    private const string Certificate = "balancer/restreplicas-tls.pem";

    private readonly int _port = Ports.Free();

    private string Option => $"--balancer localhost:{_port}=127.0.0.1";

    [Theory]
    [InlineData("DB.example.org=10.0.0.5", "db.example.org:443", "10.0.0.5")]
    [InlineData("db:65535=[fd00::5],10.1.0.0/24", "db:65535", "fd00::5 10.1.0.0/24")]
    [InlineData("[fd00::5]:8443", "[fd00::5]:8443", "fd00::5")]
    public void The_option_has_a_host_and_the_addresses_to_trust(string text, string address, string sources)
    {
        var balancer = BalancerDescription.Parse(text);
        Assert.Equal((address, sources), (balancer.Address, string.Join(' ', balancer.From)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("db=")]
    [InlineData("db=0.0.0.0")]
    [InlineData("db=0.0.0.0/0")]
    [InlineData("db=10.0.5")]
    [InlineData("db=10.0.0.5:443")]
    [InlineData("db=[fd00::5]:443")]
    [InlineData("db:0=10.0.0.5")]
    [InlineData("https://db=10.0.0.5")]
    public void An_option_that_cannot_work_is_refused(string text) =>
        Assert.Throws<UserErrorException>(() => BalancerDescription.Parse(text));

    [Fact, Tier(Tier.Full)]
    public async Task Renew_adds_a_balancer_to_the_settings_of_the_operator_and_its_files_follow_the_nodes()
    {
        await Init("n1=127.0.0.2 held1=localhost");
        Directory.Delete(PathOf("monitoring"), recursive: true); // as in release 1.0.1785
        EditDescription(cluster => cluster["Settings"]!["access"] = JsonNode.Parse("""{"proxies":["127.0.1.0/24"],"hosts":["own"]}"""));

        await Run($"cluster renew {Option}");
        var certificate = Read(Certificate);
        await Run("cluster add n10=::1");

        var settings = SettingsOf("n1");
        Assert.Null(settings["Reads"]);
        Assert.Equal("Forward", (string?)settings["Writes"]!["OnFollower"]);
        Assert.Equal("""["127.0.1.0/24","127.0.0.1","127.0.0.2","::1"]""", settings["Access"]!["proxies"]!.ToJsonString());
        Assert.Equal("""["own","localhost"]""", settings["Access"]!["hosts"]!.ToJsonString());
        Assert.Equal(certificate, Read(Certificate));
        string[] files = ["balancer/haproxy.cfg", "balancer/restreplicas-nginx.conf", "monitoring/prometheus.yml"];
        Assert.All(files, file => Assert.Contains("[::1]:8081", Read(file)));
        await Cli.Output([.. Haproxy(), "-c"]);
        await Cli.Output([.. Nginx(), "-t"]);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Init_turns_current_reads_on_and_the_status_advises_them_until_the_operator_has_chosen()
    {
        await Init($"n1={Address()} {Option}");
        Assert.True((bool)SettingsOf("n1")["Reads"]!["Current"]!);

        EditDescription(cluster => cluster["Settings"]!.AsObject().Remove("Reads"));
        Assert.Contains("may miss a write", await Run("cluster status", code: 1));

        EditDescription(cluster => cluster["Settings"]!["reads"] = JsonNode.Parse("""{"current":false}"""));
        Assert.DoesNotContain("may miss a write", await Run("cluster status", code: 1));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_balancers_wait_a_second_longer_than_the_settings_allow_the_nodes()
    {
        await Init($"n1={Address()} {Option}");
        var limits = JsonNode.Parse("""{"TimeLimit":"00:00:20","LongestTimeLimit":"00:02:00"}""");
        EditDescription(cluster => cluster["Settings"]!["Writes"] = limits);
        await Run("cluster renew");

        Assert.True(Read("balancer/haproxy.cfg").ContainsAll("int(21000)", "timeout server 121s"));
        Assert.True(Read("balancer/restreplicas-nginx.conf").ContainsAll("proxy_read_timeout 21s", "proxy_read_timeout 121s"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Nginx_gets_the_name_that_the_certificates_of_the_operator_share()
    {
        await Init($"n1=n1.example.org n2=127.0.0.2 {Option}");
        WriteOwnCertificate("n1/tls.pem", "*.example.org");
        Assert.Contains("no host name in common", await Run("cluster renew"));

        WriteOwnCertificate("n2/tls.pem", "n2.example.org");
        Assert.DoesNotContain("Warning", await Run("cluster renew"));
        Assert.Matches("server n1 n1.example.org:.* init-addr libc,none", Read("balancer/haproxy.cfg"));
        Assert.Contains("proxy_ssl_name n2.example.org;", Read("balancer/restreplicas-nginx.conf"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task An_own_certificate_of_the_balancer_is_kept_and_the_status_warns_of_its_end()
    {
        await Init($"n1={Address()} {Option}");
        WriteOwnCertificate(Certificate, "localhost");
        Assert.Contains("balancer: The certificate is kept", await Run("cluster renew"));
        Assert.Contains("The balancer does not answer", await Run("cluster status", code: 1));

        Start(Nginx());
        await Eventually.Holds(async () => (await Run("cluster status", code: 1)).Contains("valid only until", StringComparison.Ordinal));
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Both_balancers_reach_nodes_with_addresses_and_names_but_no_node_of_another_authority()
    {
        await Init($"n1={Address()} n2={Address("localhost")} {Option}");
        Serve("n1");
        Serve("n2");
        await WaitUntilWell();
        foreach (var command in new[] { Haproxy(), Nginx() })
        {
            var balancer = Start(command);
            await WaitFor("200 n1", "/v1");
            await WaitFor("200 n2", "/v1");
            await WaitFor("201", "/v1/books", "--json", "{}");
            balancer.Signal(Posix.SigTerm);
            await balancer.WaitForExit();
        }

        WriteOwnCertificate("balancer/restreplicas-authority.pem", "other");
        foreach (var command in new[] { Haproxy(), Nginx() })
        {
            var balancer = Start(command);
            await WaitFor("504", "/v1");
            balancer.Signal(Posix.SigTerm);
            await balancer.WaitForExit();
        }
    }

    /// <param name="expected">The response's status, and optionally the node that gives it.</param>
    private async Task WaitFor(string expected, string path, params string[] options)
    {
        string[] curl =
        [
            "curl", "-sS", "--cacert", PathOf("authority.pem"), "-H", $"X-Api-Key: {Read("admin.key")}",
            "-w", "\nstatus %{http_code} %header{replica-node}", $"https://localhost:{_port}{path}", .. options,
        ];
        var output = "";
        await Eventually.Holds(IsAnswered, () => $"{expected}, not {output}");

        async Task<bool> IsAnswered()
        {
            output = (await Cli.Run(curl)).Output;
            return output.Contains($"status {expected}", StringComparison.Ordinal);
        }
    }

    private ChildProcess Start(string[] command) => Own(new ChildProcess(command[0], command[1..]));

    /// <summary>Returns the command that runs the generated file on loopback, as any user.</summary>
    private string[] Haproxy()
    {
        var text = new ComposeTemplate(Read("balancer/haproxy.cfg"))
            .ReplaceMatches("^    (user|group|chroot) .*", _ => "")
            .Replace("bind :", "bind 127.0.0.1:")
            .Replace("localhost:", "ipv4@localhost:")
            .Replace(BalancerConfiguration.HaproxyDirectory, PathOf("balancer"))
            .Text;
        File.WriteAllText(PathOf("test.cfg"), text + "\n");
        return [Needs.Program("haproxy"), "-db", "-f", PathOf("test.cfg")];
    }

    /// <inheritdoc cref="Haproxy"/>
    private string[] Nginx()
    {
        var site = new ComposeTemplate(Read("balancer/restreplicas-nginx.conf"))
            .Replace("listen ", "listen 127.0.0.1:")
            .Replace(BalancerConfiguration.NginxDirectory, PathOf("balancer"))
            .Text;
        File.WriteAllText(PathOf("test.conf"), $$"""
            daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                {{site}}
            }
            """);
        return [Needs.Program("nginx"), "-p", Folder, "-c", PathOf("test.conf"), "-e", "stderr"];
    }

    /// <summary>Writes a self-signed certificate that expires tomorrow.</summary>
    private void WriteOwnCertificate(string file, string host)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        var request = new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-90), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllLines(PathOf(file), [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
    }
}
