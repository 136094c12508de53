namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Logs and copies of disks are shown to people who may not use the cluster.</summary>
public sealed class SecretsTests : ClusterTest
{
    private const string Secret = "only-the-nodes-know-this";

    private static readonly string Key = ApiKeys.Of("ops");

    [Fact, Tier(Tier.Extended)]
    public async Task API_keys_and_the_cluster_secret_never_appear_in_logs_or_data_files()
    {
        var cluster = await StartCluster(new()
        {
            Settings = new(ApiKeys.Settings("ops", "read,write,monitor,admin"))
            {
                ["Cluster__Secret"] = Secret,
                ["Logging__LogLevel__Default"] = "Trace",
                ["Logging__LogLevel__Microsoft"] = "Trace",
                ["Logging__LogLevel__System"] = "Trace",
            },
        });
        foreach (var node in cluster.Nodes)
        {
            foreach (var method in (string[])["PUT", "GET", "DELETE"])
            {
                foreach (var path in (string[])["/v1/books/edda", "/v1/books", "/cluster/voters/n9", "/cluster", "/not-there"])
                {
                    await Send(node, method, path, "X-Api-Key", Key);
                    await Send(node, method, path, "Authorization", $"Bearer {Key}"); // forwarded
                    await Send(node, method, $"{path}?key={Key}&secret={Secret}", "X-Api-Key", Key);
                    await Send(node, method, $"{path}?key={Key}&secret={Secret}", "Replica-Secret", Secret);
                    await Send(node, method, path, "X-Api-Key", $"{Key}x");
                    await Send(node, method, path, "Authorization", $"{Key} {Secret}");
                    await Send(node, method, path, "Cookie", $"key={Key}; secret={Secret}");
                }
            }
        }

        foreach (var node in cluster.Nodes)
        {
            await node.Kill();
            var files = Directory.GetFiles(node.Settings["Node__DataDirectory"]!, "*", SearchOption.AllDirectories);
            var written = files.Append(node.Log).ToDictionary(file => file, file => Encoding.Latin1.GetString(File.ReadAllBytes(file)));

            Assert.Contains("key 'ops'", string.Concat(written.Values), StringComparison.Ordinal);
            Assert.Empty(written.Where(file => file.Value.Contains(Key, StringComparison.Ordinal) || file.Value.Contains(Secret, StringComparison.Ordinal)).Select(file => file.Key));
        }
    }

    private static Task<Reply> Send(ReplicaProcess node, string method, string path, string header, string value) =>
        node.Http.Ask(method, path, method == "PUT" ? "{}" : null, (header, value));
}
