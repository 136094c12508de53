using System.Runtime.Versioning;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>The real HAProxy, with the file from compose/, before two clusters.</summary>
[UnsupportedOSPlatform("windows")]
[Tier(Tier.Full)]
public sealed class RoutingTests(RoutedClusters clusters) : IClassFixture<RoutedClusters>
{
    [Fact]
    public async Task HAProxy_routes_a_collection_to_its_mapped_cluster_however_the_path_is_encoded()
    {
        foreach (var (cluster, name) in new[] { (clusters.First, "first"), (clusters.Second, "second") })
        {
            foreach (var collection in (string[])["orders", "ORDERS", "orders2", "log-x", "log-old", "pre", "prefix"])
            {
                (await cluster.Put($"/v1/{collection}/a?acks=all", $$"""{"name":"{{name}}"}""")).Dispose();
            }

            await cluster.WaitForDocumentOnAllNodes("/v1/prefix/a"); // the last one
        }

        (string Path, string Found)[] asked =
        [
            ("/v1/orders/a", "second"), ("/v1/%6Frders/a", "second"), ("/V1/orders/a", "second"), ("/v1/orders/%61", "second"), ("/%761/orders/a", "second"),
            ("/v1/ORDERS/a", "first"), ("/v1/orders2/a", "first"), ("/v1/log-x/a", "second"), ("/v1/log-old/a", "first"), ("/v1/pre/a", "second"), ("/v1/prefix/a", "first"),
            ("/v1//orders/a", ""), ("//v1/orders/a", ""), ("/v1/orders%2Fa", ""), ("/v1%2Forders/a", ""), ("/v1/./orders/a", ""), ("/v1/x/../orders/a", ""),
            ("/restreplicas-2/v1/orders/a", "second"), ("/restreplicas/v1/orders/a", ""), ("/restreplicas-2/v1/ORDERS/a", ""), ("/restreplicas/v1/ORDERS/a", "first"),
        ];
        var found = await Task.WhenAll(asked.Select(async a =>
        {
            var (status, text, _) = await clusters.Send("GET", a.Path);
            return (a.Path, status == HttpStatusCode.OK ? JsonElement.Parse(text).GetProperty("name").GetString()! : "");
        }));
        Assert.Equal(asked, found);
    }

    [Theory]
    [InlineData("orders", "restreplicas-2")]
    [InlineData("orders2", "restreplicas")]
    [InlineData("log-x", "restreplicas-2")]
    [InlineData("log-old", "restreplicas")]
    [InlineData("log-audit-x", "restreplicas")]
    public async Task The_move_script_and_HAProxy_map_a_collection_to_the_same_cluster(string collection, string cluster)
    {
        Needs.Programs("sed", "awk");
        var script = Path.Combine(Programs.Repository, "compose", "move-collection.sh");
        var line = $"eval \"$(sed -n '/^place()/,/^}}/p' '{script}')\"; collection={collection}; place";
        var place = await Cli.Output(["bash", "-c", line], environment: clusters.Haproxy.Environment);
        Assert.Equal(
            (cluster, cluster),
            (place, (await clusters.Send("GET", $"/v1/{collection}")).Response.Headers.GetValues("Replica-Cluster").Single()));
    }

    [Fact]
    public async Task Each_cluster_is_reachable_through_HAProxy_under_its_own_path_prefix()
    {
        Assert.Equal(HttpStatusCode.OK, (await clusters.Send("POST", "/restreplicas-2/v1/_batch", """{"operations":[{"op":"put","collection":"log-own","id":"a","document":{}}]}""")).Status);
        Assert.Equal(HttpStatusCode.OK, (await clusters.Send("GET", "/v1/log-own/a")).Status);
        Assert.Contains("log-own", (await clusters.Send("GET", "/restreplicas-2/v1?consistency=leader")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("log-own", (await clusters.Send("GET", "/v1?consistency=leader")).Text, StringComparison.Ordinal);
        var made = await clusters.Send("POST", "/restreplicas-2/v1/log-own", "{}");
        Assert.StartsWith("/restreplicas-2/v1/log-own/", made.Response.Headers.Location!.ToString(), StringComparison.Ordinal);
        Assert.Equal("/restreplicas-2/", (await clusters.Send("GET", "/restreplicas-2")).Response.Headers.Location!.ToString());
        Assert.Equal(HttpStatusCode.Forbidden, (await clusters.Send("GET", "/restreplicas-2//cluster/backup")).Status);
    }

    /// <summary>By compose/move-collection.sh.</summary>
    [Theory]
    [InlineData("orders", "^orders .*restreplicas-2")]
    [InlineData("twice", "^restreplicas-2 .*twice")]
    public async Task The_move_script_refuses_if_the_target_cluster_already_has_the_collection(string collection, string reason)
    {
        (await clusters.First.Put($"/v1/{collection}/a", "{}")).Dispose();
        (await clusters.Second.Put($"/v1/{collection}/a", "{}")).Dispose();
        var map = await File.ReadAllTextAsync(clusters.Map, TestContext.Current.CancellationToken);
        await using var move = clusters.Move(collection, "restreplicas-2");
        Assert.Equal(1, await move.WaitForExit());
        Assert.Matches(reason, string.Join('\n', move.Output));
        Assert.Equal(map, await File.ReadAllTextAsync(clusters.Map, TestContext.Current.CancellationToken));
    }
}
