using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Http;

/// <summary>Balancers repeat writes, and their clients get the last answer only.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class RepeatedWritesTests : FolderTest
{
    [Fact]
    public async Task A_load_balancers_retry_gets_502_instead_of_429_if_an_earlier_attempt_may_have_been_applied()
    {
        var node = await LongTimeoutNode.Start(Folder);
        var relayed = node.Services.GetRequiredService<RepeatedWrites>();
        var (done, other) = (IdempotencyKey.ForRelay(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), IdempotencyKey.ForRelay(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
        Assert.Equal(429, Refused(done));

        (await node.Put("/v1/books/x", "{}", (IdempotencyKeyHeader.Name, done))).Is(201);
        Assert.Equal((502, 429, 429), (Refused(done), Refused(other), Refused("a client's own")));

        var key = new IdempotencyKey("", other, () => default);
        Assert.True(relayed.Begin(key));
        Assert.Equal((502, false), (Refused(other), relayed.Begin(key)));
        relayed.End(key);
        Assert.Equal(429, Refused(other));

        await node.DisposeAsync();
        await using var restarted = await LongTimeoutNode.Start(Folder);
        relayed = restarted.Services.GetRequiredService<RepeatedWrites>();
        Assert.Equal((502, 429), (Refused(done), Refused(other)));

        int Refused(string used) => relayed.Judge(
            new DefaultHttpContext { Request = { Headers = { [IdempotencyKeyHeader.Name] = used } } }.Request, Problems.Overloaded()).Status;
    }

    /// <summary>The leader that had the first attempt may be gone with its answer.</summary>
    [Fact]
    public async Task Without_a_leader_a_write_with_a_load_balancers_idempotency_key_gets_502_instead_of_503()
    {
        await using var node = await WebNode.Start("n1", Folder, WebNode.Voters(3));
        (await node.Put("/v1/books/x?timeout=200", "{}", (IdempotencyKeyHeader.Name, IdempotencyKey.ForRelay(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds())))).IsProblem(502, "outcome-unknown", "unknown");
        (await node.Put("/v1/books/x?timeout=200", "{}", (IdempotencyKeyHeader.Name, "a-client's-own"))).IsProblem(503, "no-leader");
    }
}
