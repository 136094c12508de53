using RestReplicas.Configuration;
using static RestReplicas.Cluster.Tests.Balancing.PlainClient;

namespace RestReplicas.Cluster.Tests.Balancing;

[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class EveryOperationTests : BalancedTest
{
    private static readonly TimeSpan LongestDefault = new[] { new ReadOptions().TimeLimit, new WriteOptions().TimeLimit }.Max();

    /// <summary>A node takes 32 KiB, with the headers that a balancer adds.</summary>
    private static readonly (string, string?) LargestHeader = ("Cookie", "a=" + new string('x', 31 << 10));

    [Fact, Tier(Tier.Extended)]
    public async Task Each_operation_gets_the_response_of_a_node_at_its_longest_time_and_with_its_largest_headers()
    {
        var cluster = PrepareCluster(Shape with { HasStableLeader = true });
        AddRelays(cluster);
        await cluster.Start();
        var balancers = await StartBalancers(cluster);
        var document = (await cluster.Nodes[0].Http.Get("/swagger/v1/swagger.json")).Json;
        var checks = (from path in document.GetProperty("paths").EnumerateObject()
                      from operation in path.Value.EnumerateObject()
                      from balancer in balancers
                      select Check(balancer, operation.Name.ToUpperInvariant(), path.Name, operation.Value)).ToList();

        await Task.WhenAll(checks);
        Assert.True(checks.Count > 80, $"{checks.Count}");

        // Link encodes each colon as three characters.
        await cluster.Put("/v1/pages/a", "{}");
        await cluster.Put("/v1/pages/b", "{}");
        var values = string.Join(',', Enumerable.Repeat(new string(':', 99), 80));
        foreach (var balancer in balancers)
        {
            var page = await Send("GET", $"{balancer}/v1/pages?limit=1&.id[in]=a,b,{values}", null, LargestHeader);
            Assert.InRange(page.Succeeded().Header("Link").Length, 23_000, 25_000);
        }
    }

    private static async Task Check(string balancer, string method, string route, JsonElement operation)
    {
        var path = new StringBuilder(route)
            .Replace("{collection}", $"c{Guid.NewGuid():N}").Replace("{id}", "a").Replace("{name}", "n1").Replace("{position}", "1.1");
        using var request = new HttpRequestMessage(new HttpMethod(method), balancer + path);
        if (operation.TryGetProperty("requestBody", out _))
        {
            request.Content = new StringContent("{}", Encoding.UTF8, "application/json");
        }

        // One document takes no long work. Its request can only wait, and the balancers repeat it meanwhile.
        var isOneDocument = route == "/v1/{collection}/{id}" || (method, route) is ("POST", "/v1/{collection}");
        var delay = isOneDocument ? ClientPortRelay.StallFor(LongestDefault) : ClientPortRelay.WorkFor(LongestDefault);
        foreach (var (name, value) in new[] { delay, LargestHeader })
        {
            request.Headers.Add(name, value);
        }

        var watch = Stopwatch.StartNew();
        using var response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancelled);
        var isOfNode = route.StartsWith("/v1", StringComparison.Ordinal)
            ? response.Headers.Contains("Replica-Node") && response.StatusCode < HttpStatusCode.TooManyRequests
            : response.IsSuccessStatusCode;
        var isForOperators = route == "/metrics"
            || (route.StartsWith("/cluster/", StringComparison.Ordinal) && route is not ("/cluster/events" or "/cluster/history"));
        var isRight = isForOperators ? response.StatusCode == HttpStatusCode.Forbidden : isOfNode && watch.Elapsed > LongestDefault * 0.9;
        Assert.True(isRight, $"{method} {balancer}{path}, after {watch.Elapsed}: {response}");
    }
}
