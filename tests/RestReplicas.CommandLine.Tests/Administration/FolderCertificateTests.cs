using System.Security.Cryptography.X509Certificates;

namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class FolderCertificateTests : ClusterFolderTest
{
    [Fact]
    public async Task Key_commands_change_no_certificate_and_need_no_key_of_the_authority()
    {
        await Init($"n1={Address()}");
        var before = Read("n1/tls.pem");

        await CreateKey("shop");
        File.WriteAllText(PathOf("authority.key"), "in the safe");
        await Run("key revoke shop", code: 1);

        Assert.Equal(before, Read("n1/tls.pem"));
        Assert.Contains("belongs to none of the certificates", await Run("cluster renew", code: 1));
    }

    [Fact]
    public async Task Renew_signs_with_the_authority_of_the_key_and_keeps_the_certificate_of_the_operator()
    {
        await Init($"n1={Address()} n2={Address()}");
        var own = Trust("CN=company");
        File.WriteAllText(PathOf("n2/tls.pem"), $"{own.Certificate}\n{own.Key}");

        foreach (var name in new[] { "CN=second", "CN=third" })
        {
            var issuer = IssuerOfFirstNode();
            var next = Trust(name);
            Assert.Matches("n2: The certificate is kept.*NOT valid for 127.0.0.1", await Run("cluster renew"));
            Assert.Equal(issuer, IssuerOfFirstNode());

            File.WriteAllText(PathOf("authority.key"), next.Key);
            await Run("cluster renew");
            Assert.Equal(name, IssuerOfFirstNode());
        }

        Assert.StartsWith(own.Certificate, Read("n2/tls.pem"));
    }

    private string IssuerOfFirstNode()
    {
        using var certificate = X509Certificate2.CreateFromPem(Read("n1/tls.pem"));
        return certificate.Issuer;
    }

    /// <summary>Appends a new authority to those of the folder.</summary>
    private (string Certificate, string Key) Trust(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        File.AppendAllLines(PathOf("authority.pem"), [certificate.ExportCertificatePem()]);
        return (certificate.ExportCertificatePem(), key.ExportECPrivateKeyPem());
    }
}
