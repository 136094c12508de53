using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Configuration;

public class SettingsTests
{
    internal static readonly Dictionary<string, string?> Valid = new()
    {
        ["Node:Name"] = "n1",
        ["Node:PublicUrl"] = "http://127.0.0.1:8081",
        ["Node:PeerUrl"] = "http://127.0.0.1:9081",
        ["Node:DataDirectory"] = "data/n1",
        ["Cluster:Voters:n1"] = "http://127.0.0.1:9081",
    };

    [Fact]
    public void A_minimal_valid_configuration_is_read_without_errors()
    {
        var settings = Read();

        Assert.Equal(("n1", "http://127.0.0.1:9081"), (settings.Node.Name, settings.Cluster.Voters["n1"]));
        Assert.Empty(settings.Lease.Redis);
        Assert.Null(settings.Lease.Rules);
        Assert.Equal(1024 * 1024, settings.Documents.MaxBytes);
    }

    /// <summary>Also with the line ends that files from Windows leave in variables. A secret is compared with that of other nodes.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("\r")]
    public void Settings_are_bound_to_their_types_even_with_a_trailing_carriage_return(string end)
    {
        var settings = Read(
            ("Lease:Redis:0", "127.0.0.1:6379" + end), ("Lease:Redis:1", "127.0.0.1:6380" + end), ("Lease:OnLoss", "stepdown" + end),
            ("Replication:Heartbeat", "00:00:00.05" + end), ("writes:onfollower", "Forward" + end), ("Cluster:Secret", "0123456789abcdef" + end));

        Assert.Equal("0123456789abcdef" + end, settings.Cluster.Secret);
        Assert.Equal(["127.0.0.1:6379", "127.0.0.1:6380"], settings.Lease.Redis);
        Assert.Equal(LeaseLoss.StepDown, settings.Lease.OnLoss);
        Assert.Equal(TimeSpan.FromMilliseconds(50), settings.Replication.Heartbeat);
        Assert.Equal(OnFollower.Forward, settings.Writes.OnFollower);
    }

    [Theory]
    [InlineData("24:00:00", 24)] // 24 days to .NET
    [InlineData("36:30", 36.5)]
    [InlineData("12:00", 12)]
    [InlineData("7.00:00:00", 168)]
    [InlineData("1:12:00:00", 36)]
    public void A_duration_may_have_24_or_more_hours_and_may_omit_the_seconds(string text, double hours) =>
        Assert.Equal(TimeSpan.FromHours(hours), Read(("Backups:Every", text)).Backups.Every);

    [Fact]
    public void Lease_timing_and_whether_to_step_down_on_losing_the_lease_are_read_from_the_settings() => Assert.Equal(
        new() { RenewEvery = TimeSpan.FromSeconds(2.5), GiveUpAfter = TimeSpan.FromSeconds(4), StepDownOnLoss = true },
        Read(("Lease:Redis:0", "127.0.0.1"), ("Lease:Ttl", "00:00:09"), ("Lease:RenewEvery", "00:00:02.5"), ("Lease:GiveUpAfter", "00:00:04"), ("Lease:OnLoss", "StepDown")).Lease.Rules);

    [Theory]
    [InlineData("Node:Name", "", "Node:Name ")]
    [InlineData("Node:Name", "-x", "Node:Name ")]
    [InlineData("Node:Nmae", "x", "Node:Nmae .*Node:Name")]
    [InlineData("Node:Color", "x", "Node:Color ")]
    [InlineData("Node:Name:x", "x", "Node:Name .*one value")]
    [InlineData("Replicaton:Heartbeat", "1", "Replicaton .*Replication")]
    [InlineData("Replication:Heartbeat", "fast", "Replication:Heartbeat .*hh:mm:ss")]
    [InlineData("Replication:Heartbeat", "5", "Replication:Heartbeat .*hh:mm:ss.*00:00:10")]
    [InlineData("Replication:Heartbeat", "00:00:11", "Replication:Heartbeat .*00:00:00.010")]
    [InlineData("Changes:LongestWait", "0", null)]
    [InlineData("Replication:Heartbeat", "00:00:00.3", "Replication:QuorumTimeout .*Replication:Heartbeat")]
    [InlineData("Replication:QuorumTimeout", "00:00:01", "Replication:ElectionSilence .*Replication:QuorumTimeout")]
    [InlineData("Replication:ElectionSilence", "00:00:05", "Lease:Ttl .*Replication:ElectionSilence")]
    [InlineData("Lease:Redis", "127.0.0.1:6379", "Lease:Redis .*Lease:Redis:0")]
    [InlineData("Lease:Redis:0", "127.0.0.1:notaport", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", "password=hunter2", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", "127.0.0.1:6379,password=a,hunter2=b", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", "127.0.0.1:6379,ssl=hunter2", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", "127.0.0.1:6379,password=a,hunter2", "Lease:Redis:0 .*Lease:Redis:1")]
    [InlineData("Lease:Redis:0", "127.0.0.1:6379,127.0.0.1:6380,127.0.0.1:6381", "Lease:Redis:0 .*Lease:Redis:1")]
    [InlineData("Lease:Redis:0", "127.0.0.1:26379,127.0.0.1:26380,serviceName=main", null)]
    [InlineData("Lease:Redis:0", "redis://:hunter2@127.0.0.1:6379/0", null)]
    [InlineData("Lease:Redis:0", "redis://:hunter2@127.0.0.1:6379/0?ssl=no", "Lease:Redis:0 is a URL with a query.*redis://user:password@host:6379/0")]
    [InlineData("Lease:Redis:0", "redis://:hunter,2@127.0.0.1", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", "redis://:hunter2@", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", "redis+sentinel://:hunter2@127.0.0.1:26379/main", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Redis:0", ":hunter2@127.0.0.1:6379", "Lease:Redis:0 .*StackExchange.Redis")]
    [InlineData("Lease:Ttl", "00:00:00.5", "Lease:Ttl .*00:00:01")]
    [InlineData("Lease:Ttl", "00:00:02", "Lease:RenewEvery .*Lease:Ttl")]
    [InlineData("Lease:RenewEvery", "00:00:02", "Lease:RenewEvery .*Lease:Ttl")]
    [InlineData("Lease:CallLimit", "00:00:01.1", "Lease:CallLimit .*Lease:RenewEvery")]
    [InlineData("Lease:CallLimit", "00:00:00.001", "Lease:CallLimit .*00:00:00.01")]
    [InlineData("Lease:GiveUpAfter", "00:00:00.1", "Lease:GiveUpAfter .*00:00:00.5")]
    [InlineData("Lease:OnLoss", "7", "Lease:OnLoss .*KeepLeading, StepDown")]
    [InlineData("Writes:OnFollower", "Maybe", "Writes:OnFollower .*Redirect, Forward")]
    [InlineData("Writes:OnFollower", "7", "Writes:OnFollower .*Redirect, Forward")]
    [InlineData("Writes:TimeLimit", "00:02:00", "Writes:TimeLimit ")]
    [InlineData("Reads:TimeLimit", "00:02:00", "Reads:TimeLimit ")]
    [InlineData("Documents:MaxBytes", "much", "Documents:MaxBytes .*whole number")]
    [InlineData("Documents:MaxBytes", "1", "Documents:MaxBytes .*1024 .*16777216")]
    [InlineData("Documents:PageSize", "1000", null)]
    [InlineData("Documents:MaxPageSize", "10", "Documents:PageSize .*Documents:MaxPageSize")]
    [InlineData("Writes:BodyBytes", "8388607", "Writes:BodyBytes .*Documents:MaxBatchBytes")]
    [InlineData("Documents:MaxBatchBytes", "1024", null)]
    [InlineData("Documents:MaxBatchOperations", "0", "Documents:MaxBatchOperations .*1 .*10000")]
    [InlineData("Reads:CompressFrom", "-1", "Reads:CompressFrom .*0")]
    [InlineData("Replication:WriteQueueBytes", "1048576", "Replication:WriteQueueBytes .*Documents:MaxBatchBytes")]
    [InlineData("Replication:MessageBytes", "1048576", "Replication:MessageBytes ")]
    [InlineData("Storage:LogBytes", "1048576", "Storage:LogBytes .*Storage:LogWindowBytes")]
    [InlineData("Storage:LogWindowBytes", "1", "Storage:LogWindowBytes .*65536 .*1099511627776")]
    [InlineData("Cluster:Secret", "short", "Cluster:Secret .*16")]
    [InlineData("Cluster:Voters:n 2", "http://127.0.0.1:9082", "Cluster:Voters:n 2 ")]
    [InlineData("Cluster:Voters:n2", "http://127.0.0.1:9082/peer", "Cluster:Voters:n2 .*URL")]
    [InlineData("Cluster:Voters:n2", "http://127.0.0.1:9081/", "Cluster:Voters .*n1 .*n2 ")]
    [InlineData("Cluster:Neighbours:restreplicas-2", "http://127.0.0.1:8181", null)]
    [InlineData("Cluster:Neighbours:restreplicas", "http://127.0.0.1:8181", "Cluster:Neighbours .*restreplicas")]
    [InlineData("Cluster:Neighbours:a b", "http://127.0.0.1:8181", "Cluster:Neighbours:a b ")]
    [InlineData("Cluster:Neighbours:other", "127.0.0.1:8181", "Cluster:Neighbours:other .*URL")]
    [InlineData("Cluster:Neighbours:other", "http://127.0.0.1:8081/", "Cluster:Neighbours .*other .*restreplicas")]
    [InlineData("Node:PublicUrl", "ftp://127.0.0.1", "Node:PublicUrl .*http://")]
    [InlineData("Node:PublicUrl", "https://replica.example", "Tls:Certificate .*Node:PublicUrl")]
    [InlineData("Node:PublicListen", "127.0.0.1:8081", "Node:PublicListen .*http")]
    [InlineData("Node:PublicListen", "http://*:9081", "Node:PeerUrl .*Node:PublicListen")]
    [InlineData("Node:PeerListen", "http://0.0.0.0:9081", "Cluster:Secret .*loopback")]
    [InlineData("Access:KeysFile", "keys.json", "Cluster:Secret .*API keys")]
    [InlineData("Node:PeerListen", "http://+:9081", "Cluster:Secret .*loopback")]
    [InlineData("Node:PeerListen", "http://127.0.0.1:9081;http://10.1.2.3:9082", "Cluster:Secret .*loopback")]
    [InlineData("Node:PeerListen", "http://n1:9081", "Cluster:Secret .*loopback")]
    [InlineData("Node:PeerListen", "http://[::1]:9081", null)]
    [InlineData("Node:PeerListen", "http://127.0.0.2:9081;http://localhost:9082", null)]
    [InlineData("Node:PeerListen", "http://127.0.0.1:9081;https://127.0.0.1:9082", "Tls:Authority .*Node:PeerListen")]
    [InlineData("Node:PeerUrl", "https://127.0.0.1:9081", "Tls:Authority .*Node:PeerUrl")]
    [InlineData("Cluster:Voters:n1", "https://127.0.0.1:9081", "Tls:Authority .*Cluster:Voters:n1")]
    [InlineData("Tls:Authority", "ca.pem", "Tls:Certificate .*Tls:Authority")]
    [InlineData("Node:PublicListen", "http://0.0.0.0:8081;http://127.0.0.1:8081", "Node:PublicListen .*8081")]
    [InlineData("Node:PublicListen", "http://127.0.0.1:8081;", null)]
    [InlineData("Node:PublicListen", "http://127.0.0.1:8081; http://10.1.2.3:8081", null)]
    [InlineData("Access_KeysFile", "keys.json", "Access_KeysFile .*Access__KeysFile")]
    [InlineData("ACCESS_HOSTS_0", "localhost", "ACCESS_HOSTS_0 .*ACCESS__HOSTS__0")]
    [InlineData("ACCESS_KEYSTORE", "x", null)]
    [InlineData("Traces:To", "127.0.0.1:4318", "Traces:To .*URL")]
    [InlineData("Traces:To", "ftp://127.0.0.1", "Traces:To .*URL")]
    [InlineData("Traces:To", "https://me:secret@traces.example", "Traces:To .*URL")]
    [InlineData("Traces:To", "https://traces.example/otlp", null)]
    [InlineData("Traces:PerSecond", "1001", "Traces:PerSecond .*0 .*1000")]
    [InlineData("Logging:LogLevel:Default", "Warning", null)]
    [InlineData("Unrelated:Thing", "x", null)]
    public void An_invalid_setting_gives_one_error_line_that_starts_with_its_key(string key, string value, string? fault)
    {
        var lines = Faults((key, value), ("Access:Anonymous", "true"));

        Assert.Equal(fault is null ? 0 : 1, lines.Length);
        Assert.All(lines, line => Assert.Matches($"^{fault}", line));
        Assert.All(lines, line => Assert.DoesNotContain("hunter2", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("http://*:8081")]
    [InlineData("http://+:8081")]
    public void A_wildcard_listen_address_binds_IPv6_if_supported_and_IPv4_otherwise(string text) =>
        Assert.Equal(Socket.OSSupportsIPv6 ? "[::]" : "0.0.0.0", Assert.Single(ListenAddress.ParseAll(text)).Host);

    [Theory]
    [InlineData("127.0.0.1,ssl=true,sslProtocols=tls12", false)]
    [InlineData("127.0.0.1,ssl=true,sslProtocols=tls12,checkCertificateRevocation=true", true)]
    [InlineData("127.0.0.1,ssl=true,sslProtocols=tls12,checkCertificateRevocation=false", false)]
    public void Revocation_of_a_Redis_certificate_is_checked_only_if_the_connection_string_asks_for_it(string entry, bool isChecked) =>
        Assert.Equal(isChecked, RedisSettings.Read(entry, TimeSpan.FromSeconds(1)).CheckCertificateRevocation);

    [Theory]
    [InlineData("redis://:a%2Cb%40c@redis.test:6380/2", "redis.test:6380 '' 'a,b@c' 2 False")]
    [InlineData("redis://lease:a/b+c=:@[::1]", "[::1]:6379 'lease' 'a/b+c=:' 0 False")]
    [InlineData("redis://secret@redis.test", "redis.test:6379 '' 'secret' 0 False")]
    [InlineData("rediss://redis.test/", "redis.test:6379 '' '' 0 True")]
    [InlineData("VALKEYS://10.0.0.9:1,user=lease,password=a@b,defaultDatabase=3", "10.0.0.9:1 'lease' 'a@b' 3 True")]
    [InlineData("10.0.0.9,password=redis://a:b@c,ssl=true", "10.0.0.9:6380 '' 'redis://a:b@c' 0 True")]
    public void A_Redis_server_can_be_configured_with_a_redis_URL(string entry, string meaning)
    {
        Assert.Null(RedisSettings.FindError(entry));
        var read = RedisSettings.Read(entry, TimeSpan.FromSeconds(1));
        Assert.Equal(meaning, $"{RedisSettings.Address(read)} '{read.User}' '{read.Password}' {read.DefaultDatabase ?? 0} {read.Ssl}");
    }

    /// <summary>As with an environment variable that is set from another one, which is not.</summary>
    [Fact]
    public void An_empty_string_is_refused_for_every_string_setting()
    {
        foreach (var section in typeof(Settings).GetProperties())
        {
            foreach (var setting in section.PropertyType.GetProperties().Where(p => p.SetMethod is not null && p.PropertyType == typeof(string)))
            {
                var key = $"{section.Name}:{setting.Name}";
                Assert.StartsWith(key, Assert.Single(Faults((key, ""))), StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData("Access:Hosts:0")]
    [InlineData("Access:Origins:0")]
    [InlineData("Access:Proxies:0")]
    [InlineData("Lease:Redis:0")]
    [InlineData("Cluster:Voters:n1")]
    public void An_empty_element_of_a_list_setting_is_refused(string key)
    {
        Assert.StartsWith(key, Assert.Single(Faults((key, ""))), StringComparison.Ordinal);
        Assert.StartsWith(key, Assert.Single(Faults((key, null))), StringComparison.Ordinal);
    }

    [Fact]
    public void All_configuration_errors_are_reported_together()
    {
        var lines = Faults(("Node:Name", ""), ("Replication:Heartbeat", "x"), ("Reads:CatchUp", "1.00:00:00"), ("Lease:Tll", "1"), ("Storage:PooledReaders", "0"));

        Assert.Equal(
            ["Node:Name", "Replication:Heartbeat", "Lease:Tll", "Storage:PooledReaders", "Reads:CatchUp"],
            lines.Select(line => line.Split(' ')[0]));
    }

    [Fact]
    public void Configuration_errors_contain_no_secrets()
    {
        var text = string.Join('\n', Faults(("Cluster:Secret", "hunter2"), ("Lease:Redis:0", "password=hunter2"), ("Lease:Redis", "password=hunter2")));

        Assert.NotEmpty(text);
        Assert.DoesNotContain("hunter2", text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_appsettings_file_lists_every_setting_with_its_default()
    {
        var file = new ConfigurationBuilder().AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json")).Build();
        var byCode = Read();
        var byFile = Settings.Read(new ConfigurationBuilder().AddConfiguration(file).AddInMemoryCollection(Valid).Build());

        foreach (var section in typeof(Settings).GetProperties())
        {
            var name = section.Name;
            foreach (var setting in section.PropertyType.GetProperties().Where(p => p.SetMethod is not null))
            {
                Assert.True(
                    file.GetSection(name).GetChildren().Any(child => child.Key == setting.Name), $"{name}:{setting.Name} is not in appsettings.json");
                Assert.Equal(setting.GetValue(section.GetValue(byCode)), setting.GetValue(section.GetValue(byFile)));
            }
        }
    }

    private static string[] Faults(params (string Key, string? Value)[] settings)
    {
        try
        {
            Read(settings);
            return [];
        }
        catch (StartupException e)
        {
            return e.Message.Split(Environment.NewLine);
        }
    }

    private static Settings Read(params (string Key, string? Value)[] settings) => Settings.Read(new ConfigurationBuilder()
        .AddInMemoryCollection(Valid)
        .AddInMemoryCollection(settings.Select(s => KeyValuePair.Create(s.Key, s.Value)))
        .Build());
}
