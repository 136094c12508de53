namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>A proxy from the environment refuses the node's requests to other services.</summary>
[Tier(Tier.Full)]
public sealed class OutboundProxyTests : ClusterTest
{
    private const string Password = "hush1234";

    private readonly TcpListener _proxy = new(IPAddress.Loopback, 0);

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task The_warnings_name_the_proxy_and_no_proxy_but_no_password(string scheme)
    {
        Own(_proxy).Start();
        _ = RefuseAll();
        var secret = Path.Combine(Folder, "s3-secret");
        await File.WriteAllTextAsync(secret, "secret", Cancelled);
        var cluster = PrepareCluster(new() { Replicas = 1, RedisServers = 0 });
        var node = cluster.Nodes[0];
        node.Settings[$"{scheme}_proxy"] = $"http://ann:{Password}@{_proxy.LocalEndpoint}";
        node.Settings["no_proxy"] = "elsewhere.test";
        node.Settings["Traces__To"] = $"{scheme}://collector.test:4318";
        node.Settings["Backups__To"] = "s3://bucket/shop";
        node.Settings["Backups__GuardBootstrap"] = "false";
        node.Settings["Backups__S3Endpoint"] = $"{scheme}://s3.test:9000";
        node.Settings["Backups__S3AccessKey"] = "key";
        node.Settings["Backups__S3SecretFile"] = secret;
        await cluster.Start();

        await Eventually.Holds(
            async () =>
            {
                await node.Http.Ask("GET", "/v1/books/a", null, ("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"));
                return IsExplained("collector.test") && IsExplained("s3.test");
            },
            () => string.Join('\n', node.Process.Output));

        Assert.DoesNotContain(node.Process.Output, line => line.Contains(Password, StringComparison.Ordinal));

        bool IsExplained(string host) => node.Process.Output.Any(line =>
            line.ContainsAll("403", $"the proxy http://{_proxy.LocalEndpoint}", $"add {host} to the environment variable no_proxy"));
    }

    /// <summary>Ends with the listener.</summary>
    private async Task RefuseAll()
    {
        while (true)
        {
            _ = Refuse(await _proxy.AcceptSocketAsync());
        }

        static async Task Refuse(Socket socket)
        {
            await using var connection = new NetworkStream(socket, ownsSocket: true);
            await connection.ReadExactlyAsync(new byte[1]);
            await connection.WriteAsync("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"u8.ToArray());
            await connection.CopyToAsync(Stream.Null);
        }
    }
}
