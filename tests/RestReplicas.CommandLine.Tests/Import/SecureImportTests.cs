using System.Security.Cryptography.X509Certificates;
using RestReplicas.Local.LocalCluster;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Input;
using Ports = RestReplicas.Harness.Networks.Ports;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Files go into a real cluster and come out equal. It asks for a key, and its certificates are private.</summary>
public sealed class SecureImportTests : ClusterTest
{
    private static readonly string Key = ApiKeys.Of("data");

    [Fact, Tier(Tier.Extended)]
    public async Task Files_round_trip_through_a_cluster_with_TLS_and_an_API_key()
    {
        using var authority = new TestAuthority(Folder);
        var cluster = await StartWithTls(authority);
        var (leader, follower) = (await cluster.Leader(), (await cluster.Followers())[0]);

        await AssertCsvDialectsRoundTrip(authority, leader.Settings["Node__PublicUrl"]!, follower.Settings["Node__PublicUrl"]!);
        var trusted = new X509Certificate2Collection();
        trusted.ImportFromPemFile(authority.File);
        await AssertConnectionErrorsGiveAdvice(new(leader.Settings["Node__PublicUrl"]!), new(leader.Url), new(Key, trusted));
        await AssertIsoCodeFilesRoundTrip(
            new(Key, trusted), new(leader.Settings["Node__PublicUrl"]!), new(follower.Settings["Node__PublicUrl"]!));
    }

    private static async Task AssertConnectionErrorsGiveAdvice(Uri node, Uri plain, ClusterCredentials credentials)
    {
        Assert.Contains("--authority FILE", await Fault(node, credentials with { Authorities = null }), StringComparison.Ordinal);
        Assert.Contains("another name", await Fault(new($"https://[::ffff:127.0.0.1]:{node.Port}"), credentials), StringComparison.Ordinal);
        Assert.Contains("try https://", await Fault(new($"http://{node.Authority}"), credentials), StringComparison.Ordinal);
        Assert.Contains("try http://", await Fault(new($"https://{plain.Authority}"), credentials), StringComparison.Ordinal);
        Assert.Contains("--key-file", await Fault(node, credentials with { Key = "wrong" }), StringComparison.Ordinal);

        static async Task<string> Fault(Uri node, ClusterCredentials credentials) =>
            (await Assert.ThrowsAsync<UserErrorException>(() => credentials.Open(node, Cancelled))).Message;
    }

    private async Task AssertCsvDialectsRoundTrip(TestAuthority authority, string leader, string follower)
    {
        var files = TableTests.Forms.Select((form, i) => (Name: $"form{i}.csv", Text: form.Data.Item2)).ToList();
        Assert.Equal(10, files.Count);
        foreach (var (name, text) in files)
        {
            await File.WriteAllTextAsync(Path.Combine(Folder, name), text, Cancelled);
        }

        await File.WriteAllTextAsync(Path.Combine(Folder, "key"), Key + "\n", Cancelled);
        var exported = Path.Combine(Folder, "stock.csv");

        var imported = await Run([], ["import", .. files.Select(f => f.Name), "--to", follower, "--collection", "stock", "--id", "sku", "--key-file", "key", "--authority", authority.File]);
        Assert.Matches(@"\b2 documents .*\b18 ", imported);
        await Run(
            new() { ["RESTREPLICAS_API_KEY"] = Key, ["RESTREPLICAS_AUTHORITY"] = authority.File },
            ["export", "--from", leader, "--collection", "stock", "--format", "csv", "--output", exported]);

        Assert.Equal(
            TableTests.Documents.Order(StringComparer.Ordinal),
            ImportReader.Documents("x.csv", await File.ReadAllBytesAsync(exported, Cancelled)).Order(StringComparer.Ordinal));
    }

    private async Task AssertIsoCodeFilesRoundTrip(ClusterCredentials credentials, Uri leader, Uri follower)
    {
        var files = Directory.GetFiles(Needs.Installed("/usr/share/iso-codes/json", "iso-codes"), "iso_*.json");
        Assert.Equal(8, files.Length);
        foreach (var file in files)
        {
            var collection = Path.GetFileNameWithoutExtension(file);
            Assert.Equal(0, await ImportRun.Run(new([file], leader, collection, new(), Replace: false, Strict: false, DryRun: false, credentials)));
            using var source = JsonDocument.Parse(await File.ReadAllBytesAsync(file, Cancelled));
            var expected = source.RootElement.EnumerateObject().Single().Value.EnumerateArray().Select(Sorted).Order(StringComparer.Ordinal);
            foreach (var format in Enum.GetValues<ExportFormat>().Except([ExportFormat.PostgreSql]))
            {
                var exported = Path.Combine(Folder, $"{collection}.{format}");
                Assert.Equal(0, await new ExportRun(follower, collection, format, exported, credentials).Run());
                var entries = ImportReader.Entries($"x.{format}", await File.ReadAllBytesAsync(exported, Cancelled));
                Assert.Equal(expected, entries.Select(e => Sorted(JsonElement.Parse(Assert.IsType<InputEntry.Document>(e).Body.Span))).Order(StringComparer.Ordinal));
            }
        }
    }

    /// <returns>What the command prints.</returns>
    private Task<string> Run(Dictionary<string, string?> environment, string[] arguments) =>
        Cli.Output([.. Cli.Local, .. arguments], environment: environment, folder: Folder);

    /// <summary>Beside the address that the harness knows, each node has one with TLS, which is its public one.</summary>
    private async Task<TestCluster> StartWithTls(TestAuthority authority)
    {
        authority.Issue("node");
        var cluster = PrepareCluster(new() { Settings = ApiKeys.Settings("data", "read,write") });
        foreach (var (node, port) in cluster.Nodes.Zip(Ports.Free(cluster.Nodes.Count)))
        {
            node.Settings["Node__PublicUrl"] = string.Create(CultureInfo.InvariantCulture, $"https://127.0.0.1:{port}");
            node.Settings["Node__PublicListen"] = $"{node.Url};{node.Settings["Node__PublicUrl"]}";
            node.Settings["Tls__Certificate"] = authority.Certificate("node");
            node.Settings["Tls__Key"] = authority.Key("node");
        }

        await cluster.Start();
        return cluster;
    }

    private static string Sorted(JsonElement document) =>
        string.Join(',', document.EnumerateObject().OrderBy(m => m.Name, StringComparer.Ordinal).Select(m => $"{m.Name}:{JsonSerializer.Serialize(m.Value)}"));
}
