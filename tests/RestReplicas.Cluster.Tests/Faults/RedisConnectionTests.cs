using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>How a Redis may be reached, each with a real server: what <c>Lease:Redis</c> can say.</summary>
[MostlyWaiting]
public sealed class RedisConnectionTests : ClusterTest
{
    [Theory, Tier(Tier.Release)]
    [InlineData("[::1]:{0}")]
    [InlineData("127.0.0.1:{0},user=replica,password=s3cret")]
    [InlineData("localhost:{1},ssl=true,checkCertificateRevocation=false")]
    [InlineData("[::1]:{1},ssl=true,sslHost=localhost,checkCertificateRevocation=false,user=replica,password=s3cret")]
    [InlineData("redis://replica:s3cret@127.0.0.1:{0}/0")]
    [InlineData("rediss://replica:%733cret@localhost:{1}/1")]
    public async Task The_leader_acquires_the_lease_with_each_form_of_Redis_connection_string(string setting)
    {
        var ports = Ports.Free(2);
        var (certificate, key) = Certificate(Folder);
        await using var redis = new ChildProcess(
            Needs.Program("redis-server"),
            [
                "--bind", "127.0.0.1", "::1", "--port", Text(ports[0]), "--tls-port", Text(ports[1]), "--tls-auth-clients", "no",
                "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-ca-cert-file", certificate, "--save", "", "--dir", Folder,
                "--user", "replica", "on", ">s3cret", "~restreplicas:lease*", "&restreplicas:lease-events", "+@all",
            ]);
        await redis.WaitForLine("Ready to accept connections");
        var cluster = PrepareCluster(new() { Replicas = 1, RedisServers = 0, HasDefaultTimeouts = true });
        var node = cluster.Nodes[0];
        node.Settings["Lease__Redis__0"] = string.Format(CultureInfo.InvariantCulture, setting, ports[0], ports[1]);
        node.Settings["SSL_CERT_FILE"] = certificate; // whom the node trusts
        await cluster.Start();
        await Eventually.Holds(
            async () => (await node.Http.GetStringAsync(new Uri("/cluster", UriKind.Relative))).Contains("\"lease\":\"held\"", StringComparison.Ordinal) && IsConnected(node),
            () => $"the lease is held:\n{string.Join('\n', node.Process.Output.Concat(redis.Output))}");
        Assert.DoesNotContain(node.Process.Output, line => line.Contains("3cret", StringComparison.Ordinal));
    }

    /// <summary>As it said last: where connecting takes it seconds, it says before that it is not.</summary>
    private static bool IsConnected(ReplicaProcess node) =>
        node.Process.Output.LastOrDefault(line => line.Contains("connected", StringComparison.Ordinal))?.Contains("not connected", StringComparison.Ordinal) == false;

    /// <summary>Signed by itself, for localhost; the paths of its files.</summary>
    private static (string Certificate, string Key) Certificate(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.IPv6Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var signed = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var paths = (Certificate: Path.Combine(folder, "certificate.pem"), Key: Path.Combine(folder, "key.pem"));
        File.WriteAllText(paths.Certificate, signed.ExportCertificatePem());
        File.WriteAllText(paths.Key, key.ExportPkcs8PrivateKeyPem());
        return paths;
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
