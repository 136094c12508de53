using RestReplicas.Replication.Lease;

namespace RestReplicas.Tests.Replication.Lease;

/// <summary>A real server with TLS, whose certificate comes from a private authority.</summary>
[Tier(Tier.Full)]
public sealed class RedisTlsTests : FolderTest
{
    private readonly TestAuthority _authority;

    public RedisTlsTests() => _authority = Own(new TestAuthority(Folder));

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("127.0.0.1", false, "Lease:Authority", "CN=ca intermediate")]
    [InlineData("redis.example", true, "redis.example", "127.0.0.1")]
    public async Task The_lease_is_granted_over_TLS_and_a_rejected_certificate_causes_a_warning_with_the_reason(
        string host, bool trusted, params string[] reason)
    {
        _authority.Issue("redis", host);
        var port = Ports.Free();
        await using var redis = await RedisProcess.StartNew(
            "--tls-port", $"{port}", "--tls-cert-file", _authority.Certificate("redis"), "--tls-key-file", _authority.Key("redis"),
            "--tls-ca-cert-file", _authority.File, "--tls-auth-clients", "no");
        await redis.Execute("ACL SETUSER replica on >secret resetchannels ~restreplicas:lease* &restreplicas:lease-events +@all");
        string? told = null;
        await using var lease = new RedisLease(
            new() { Redis = [$"127.0.0.1:{port},ssl=true,user=replica,password=secret"], Authority = trusted ? _authority.File : null },
            LeaseWorld.Key, new("a"), LeaseWorld.Clock, () => null, _ => { }, (topic, diagnostic) => told = topic == Topics.LeaseCertificate ? diagnostic?.Detail : told, new RecordingLogger());

        await Eventually.Holds(
            async () => reason.Length == 0 ? await lease.Acquire() is LeaseResponse.Granted : told.ContainsAll(reason),
            () => told ?? "nothing was told");
        Assert.Equal(reason.Length == 0, told is null);
    }
}
