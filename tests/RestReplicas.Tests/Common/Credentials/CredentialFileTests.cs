using System.Net.Security;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using RestReplicas.Api.Hosting;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Tests.Common.Credentials;

/// <summary>Files of certificates, keys and secrets, as they are written and as they are replaced.</summary>
public sealed class CredentialFileTests : FolderTest
{
    private readonly TestAuthority _authority;
    private readonly string _thumbprint;

    public CredentialFileTests()
    {
        _authority = Own(new TestAuthority(Folder));
        _thumbprint = _authority.Issue("n1");
    }

    [Fact, Tier(Tier.Full)]
    public void The_certificate_chain_is_built_even_if_the_PEM_file_is_in_reverse_order()
    {
        var parts = File.ReadAllText(_authority.Certificate("n1")).Split("\n\n")[0].Split("-----BEGIN", StringSplitOptions.RemoveEmptyEntries).Select(p => "-----BEGIN" + p);
        File.WriteAllText(_authority.Certificate("n1"), string.Join('\n', parts.Reverse()));

        var context = Read().FromClients().ServerCertificateContext!;

        Assert.Equal(_thumbprint, context.TargetCertificate.Thumbprint);
        Assert.Equal("CN=ca intermediate", Assert.Single(context.IntermediateCertificates).Subject);
    }

    [Fact]
    public void The_private_key_may_be_in_the_certificate_file()
    {
        File.AppendAllText(_authority.Certificate("n1"), File.ReadAllText(_authority.Key("n1")));

        var credentials = new NodeCredentials(new() { Certificate = _authority.Certificate("n1") }, new());

        Assert.Equal(_thumbprint, credentials.FromClients().ServerCertificateContext!.TargetCertificate.Thumbprint);
    }

    [Theory]
    [InlineData("n1.key", "", "private key")]
    [InlineData("n1.key", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----", "openssl pkey")]
    [InlineData("n1.pem", "", "no certificate")]
    [InlineData("n1.pem", null, "")]
    public void An_unusable_certificate_or_key_file_is_named_in_the_startup_error(string file, string? content, string fault)
    {
        File.Delete(Path.Combine(Folder, file));
        if (content is not null)
        {
            File.WriteAllText(Path.Combine(Folder, file), content);
        }

        Assert.Matches($"{file}'.*{fault}", Assert.Throws<StartupException>(() => Read()).Message);
    }

    [Fact]
    public void A_new_certificate_and_key_are_loaded_only_when_both_are_complete_and_match()
    {
        var credentials = Read();
        var oldKey = File.ReadAllText(_authority.Key("n1"));
        var after = _authority.Issue("n1");
        var (certificate, key) = (File.ReadAllText(_authority.Certificate("n1")), File.ReadAllText(_authority.Key("n1")));

        // The certificate is half written, then whole; the key follows.
        File.WriteAllText(_authority.Key("n1"), oldKey);
        File.WriteAllText(_authority.Certificate("n1"), certificate[..^100]);
        Check(_thumbprint, "not complete");
        File.WriteAllText(_authority.Certificate("n1"), certificate);
        Check(_thumbprint, "no certificate");
        File.WriteAllText(_authority.Key("n1"), key);
        Check(after, null);

        // What is gone again changes nothing, and says so.
        File.Delete(_authority.Key("n1"));
        Check(after, $"'{_authority.Key("n1")}'");
        File.WriteAllText(_authority.Key("n1"), key);
        Check(after, null);

        void Check(string thumbprint, string? problem)
        {
            credentials.Refresh();
            credentials.Refresh(); // content counts when it is found twice
            Assert.Equal(thumbprint, credentials.FromClients().ServerCertificateContext!.TargetCertificate.Thumbprint);
            Assert.Equal(problem is null, !credentials.Problems.Any());
            Assert.All(credentials.Problems, sentence => Assert.Contains(problem!, sentence, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void A_separate_peer_certificate_is_monitored_for_expiry_and_reloaded_when_replaced()
    {
        _authority.Issue("peer");
        var credentials = new NodeCredentials(
            new()
            {
                Certificate = _authority.Certificate("n1"),
                Key = _authority.Key("n1"),
                Authority = _authority.File,
                PeerCertificate = _authority.Certificate("peer"),
                PeerKey = _authority.Key("peer"),
            },
            new());
        Assert.Equal(["clients", "peers", "authority"], credentials.Certificates.Select(certificate => certificate.Name));

        var issued = _authority.Issue("peer");
        credentials.Refresh();
        credentials.Refresh();

        Assert.Equal(issued, credentials.FromPeers(_ => { }).ServerCertificateContext!.TargetCertificate.Thumbprint);
    }

    [Fact]
    public void A_secret_file_is_read_without_its_newline_and_a_too_short_replacement_is_ignored()
    {
        var (file, previous) = (Path.Combine(Folder, "secret"), Path.Combine(Folder, "previous"));
        File.WriteAllText(file, "0123456789abcdef\n");
        File.WriteAllText(previous, "");
        var credentials = new NodeCredentials(new(), new() { SecretFile = file, PreviousSecretFile = previous });
        Assert.Equal(("0123456789abcdef", ""), (credentials.ClusterSecret, credentials.PreviousClusterSecret));

        File.WriteAllText(file, "short\n");
        File.WriteAllText(previous, "fedcba9876543210\n");
        credentials.Refresh();
        credentials.Refresh();
        Assert.Equal(("0123456789abcdef", "fedcba9876543210"), (credentials.ClusterSecret, credentials.PreviousClusterSecret));
        Assert.Contains("at least 16 characters", Assert.Single(credentials.Problems), StringComparison.Ordinal);
    }

    [Fact, Tier(Tier.Full), UnsupportedOSPlatform("windows")]
    public void A_world_readable_secret_or_key_file_causes_a_warning_with_the_chmod_command()
    {
        Needs.Unix("set permissions");
        var secret = Path.Combine(Folder, "secret");
        File.WriteAllText(secret, "0123456789abcdef\n");
        string[] files = [secret, _authority.Key("n1")];
        Array.ForEach(files, file => File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead));
        var credentials = new NodeCredentials(new() { Certificate = _authority.Certificate("n1"), Key = _authority.Key("n1") }, new() { SecretFile = secret });

        Assert.Equal(files.Select(file => $"chmod o= '{file}'"), credentials.FindAdvice().SelectMany(diagnostic => diagnostic.Commands!));
        Array.ForEach(files, file => File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.GroupRead));
        Assert.Empty(credentials.FindAdvice());
    }

    [Fact]
    public void A_certificate_in_the_PEM_file_that_is_not_part_of_the_chain_causes_a_warning()
    {
        using var other = new TestAuthority(Folder, "other");
        other.Issue("n2");
        Permissions.MakePrivate(_authority.Key("n1"));
        Assert.Empty(Read().FindAdvice());

        File.AppendAllText(_authority.Certificate("n1"), $"{File.ReadAllText(_authority.File)}\n"); // clients have the root
        Assert.Empty(Read().FindAdvice());

        File.AppendAllText(_authority.Certificate("n1"), File.ReadAllText(other.Certificate("n2")));
        Assert.Contains("CN=n2, from CN=other intermediate", Assert.Single(Read().FindAdvice()).Problem, StringComparison.Ordinal);
    }

    /// <summary>No node can be replaced before the others trust the authority that its certificate will come from.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task Peers_with_certificates_from_two_CAs_connect_only_when_each_trusts_both_CAs()
    {
        using var next = new TestAuthority(Folder, "next");
        next.Issue("n2");
        var (trustedByFirst, both) = (Path.Combine(Folder, "trusted"), File.ReadAllText(_authority.File) + "\n" + File.ReadAllText(next.File));
        File.WriteAllText(trustedByFirst, File.ReadAllText(_authority.File));
        var first = Peer(_authority, "n1", trustedByFirst);
        var trustedBySecond = Path.Combine(Folder, "both");
        File.WriteAllText(trustedBySecond, both);
        var second = Peer(next, "n2", trustedBySecond);
        Assert.False(await Meet(first, second));
        Assert.False(await Meet(second, first));

        File.WriteAllText(trustedByFirst, both); // and its certificate stays
        first.Refresh();
        first.Refresh();

        Assert.True(await Meet(first, second));
        Assert.True(await Meet(second, first));
        Assert.False(await Meet(new SslClientAuthenticationOptions { CertificateChainPolicy = next.Trust() }, second)); // who shows none is no peer

        static NodeCredentials Peer(TestAuthority issuer, string name, string authority) =>
            new(new() { Certificate = issuer.Certificate(name), Key = issuer.Key(name), Authority = authority }, new());
    }

    [Fact]
    public void An_expiring_intermediate_certificate_causes_a_warning()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var between = new CertificateRequest("CN=between", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddYears(-1), DateTimeOffset.UtcNow.AddDays(3));
        File.AppendAllText(_authority.Certificate("n1"), between.ExportCertificatePem());

        var (name, expires, lifetime) = Assert.Single(Read().Certificates);

        Assert.Equal(between.NotAfter.ToUniversalTime(), expires);
        Assert.Contains("Tls:Certificate", CredentialMonitor.WarningOf(name, expires, lifetime)?.Advice, StringComparison.Ordinal);
        Assert.Contains("cluster renew", CredentialMonitor.WarningOf(name, expires, lifetime)?.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(365, 15, false)]
    [InlineData(365, 13, true)]
    [InlineData(20, 5, false)] // of those that are replaced every few weeks
    [InlineData(20, 3, true)]
    public void The_expiry_warning_starts_two_weeks_before_a_certificate_expires_but_closer_to_expiry_for_a_short_lived_one(
        int lifetime, int left, bool warns) =>
        Assert.Equal(warns, CredentialMonitor.WarningOf("clients", DateTime.UtcNow.AddDays(left), TimeSpan.FromDays(lifetime)) is not null);

    /// <summary>Whether the two accept each other's certificates.</summary>
    private static Task<bool> Meet(NodeCredentials client, NodeCredentials server) => Meet(client.ToPeers!, server);

    private static async Task<bool> Meet(SslClientAuthenticationOptions options, NodeCredentials server)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var outgoing = new TcpClient();
        await outgoing.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Cancelled);
        using var incoming = await listener.AcceptTcpClientAsync(Cancelled);
        await using var here = new SslStream(outgoing.GetStream());
        await using var there = new SslStream(incoming.GetStream());
        options.TargetHost = "127.0.0.1";
        var accepted = await Task.WhenAll(
            Succeeds(here, here.AuthenticateAsClientAsync(options, Cancelled)),
            Succeeds(there, there.AuthenticateAsServerAsync(server.FromPeers(_ => { }), Cancelled)));
        return accepted.All(ok => ok);

        static async Task<bool> Succeeds(SslStream stream, Task authentication)
        {
            try
            {
                await authentication;
                return true;
            }
            catch (Exception e) when (e is AuthenticationException or IOException)
            {
                await stream.DisposeAsync(); // the other side waits for an answer
                return false;
            }
        }
    }

    private NodeCredentials Read() => new(new() { Certificate = _authority.Certificate("n1"), Key = _authority.Key("n1") }, new());
}
