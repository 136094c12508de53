using System.Net.Security;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using RestReplicas.Api.Hosting;
using RestReplicas.Credentials;

namespace RestReplicas.Tests.Credentials;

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

    [Fact]
    public void A_certificate_is_shown_with_those_above_it_in_whichever_order_the_file_has_them()
    {
        var parts = File.ReadAllText(_authority.Certificate("n1")).Split("\n\n")[0].Split("-----BEGIN", StringSplitOptions.RemoveEmptyEntries).Select(p => "-----BEGIN" + p);
        File.WriteAllText(_authority.Certificate("n1"), string.Join('\n', parts.Reverse()));

        var context = Read().FromClients().ServerCertificateContext!;

        Assert.Equal(_thumbprint, context.TargetCertificate.Thumbprint);
        Assert.Equal("CN=ca intermediate", Assert.Single(context.IntermediateCertificates).Subject);
    }

    [Fact]
    public void A_key_may_stand_in_the_file_of_its_certificate()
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
    public void A_file_that_cannot_be_used_is_named_at_the_start(string file, string? content, string fault)
    {
        File.Delete(Path.Combine(Folder, file));
        if (content is not null)
        {
            File.WriteAllText(Path.Combine(Folder, file), content);
        }

        Assert.Matches($"{file}'.*{fault}", Assert.Throws<StartupException>(() => Read()).Message);
    }

    [Fact]
    public void A_new_pair_counts_when_both_files_are_whole_and_belong_together()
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
    public void A_certificate_for_peers_alone_is_replaced_and_its_end_announced_as_well()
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
    public void A_secret_comes_from_its_file_without_the_end_of_the_line()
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

    [Fact, UnsupportedOSPlatform("windows")]
    public void A_secret_that_other_users_can_read_is_named_with_the_command_that_mends_it()
    {
        var secret = Path.Combine(Folder, "secret");
        File.WriteAllText(secret, "0123456789abcdef\n");
        string[] files = [secret, _authority.Key("n1")];
        Array.ForEach(files, file => File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead));
        var credentials = new NodeCredentials(new() { Certificate = _authority.Certificate("n1"), Key = _authority.Key("n1") }, new() { SecretFile = secret });

        Assert.Equal(files.Select(file => $"chmod o= '{file}'"), credentials.FindAdvice().Select(sentence => sentence.Split(": ")[1]));
        Array.ForEach(files, file => File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.GroupRead));
        Assert.Empty(credentials.FindAdvice());
    }

    [Fact, UnsupportedOSPlatform("windows")]
    public void A_certificate_of_the_file_that_clients_do_not_get_is_named()
    {
        using var other = new TestAuthority(Folder, "other");
        other.Issue("n2");
        File.SetUnixFileMode(_authority.Key("n1"), UnixFileMode.UserRead);
        Assert.Empty(Read().FindAdvice());

        File.AppendAllText(_authority.Certificate("n1"), $"{File.ReadAllText(_authority.File)}\n"); // clients have the root
        Assert.Empty(Read().FindAdvice());

        File.AppendAllText(_authority.Certificate("n1"), File.ReadAllText(other.Certificate("n2")));
        Assert.Contains("CN=n2, from CN=other intermediate", Assert.Single(Read().FindAdvice()), StringComparison.Ordinal);
    }

    /// <summary>No node can be replaced before the others trust the authority that its certificate will come from.</summary>
    [Fact]
    public async Task While_authorities_are_replaced_peers_accept_the_certificates_of_both()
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
    public void The_end_of_a_certificate_above_that_of_the_node_is_announced()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var between = new CertificateRequest("CN=between", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddYears(-1), DateTimeOffset.UtcNow.AddDays(3));
        File.AppendAllText(_authority.Certificate("n1"), between.ExportCertificatePem());

        var (name, expires, lifetime) = Assert.Single(Read().Certificates);

        Assert.Equal(between.NotAfter.ToUniversalTime(), expires);
        Assert.Contains("Tls:Certificate", CredentialMonitor.WarningOf(name, expires, lifetime), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(365, 15, false)]
    [InlineData(365, 13, true)]
    [InlineData(20, 5, false)] // of those that are replaced every few weeks
    [InlineData(20, 3, true)]
    public void The_end_of_a_certificate_is_announced_two_weeks_before_and_not_before_a_fifth_of_its_time(int lifetime, int left, bool warns) =>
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
