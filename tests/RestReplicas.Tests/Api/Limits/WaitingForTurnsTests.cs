using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Queries;
using RestReplicas.Common;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Api.Limits;

[Tier(Tier.Full)]
public class WaitingForTurnsTests
{
    [Fact]
    public async Task A_request_that_times_out_waiting_for_a_list_thread_gets_429_and_has_no_effect()
    {
        await using var cluster = await WebCluster.Start(1, ("Reads:ListQueue", "1"));
        var node = await cluster.Leader();
        (await node.Put("/v1/things/a", """{"name":"Ida"}""")).Is(201);
        var turns = node.Services.GetRequiredService<Scheduler>().Reads.Turns;
        using (await turns.Take(ClientId.OfKey("other"), turns.Seats, Cancelled))
        {
            (await node.Get("/v1/things?name[like]=ida&timeout=50")).IsProblem(429, "overloaded").AssertDetailContains("timeout expired");
            (await node.Get("/v1/things/_summary?timeout=50")).IsProblem(429, "overloaded").AssertDetailContains("timeout expired");
            (await node.Send("DELETE", "/v1/things?name=Ida&timeout=50")).IsProblem(429, "overloaded")
                .AssertDetailContains("nothing was written");
            Assert.Contains("Ida", (await node.Get("/v1/things?name=Ida")).Is(200).Text, StringComparison.Ordinal);
        }

        Assert.Contains("Ida", (await node.Get("/v1/things?name[like]=ida")).Is(200).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_long_query_ends_after_its_client_has_closed_its_side_of_the_connection()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        for (var i = 0; i < 10; i++)
        {
            await node.Write($"d{i}", $$"""{"text":"{{new string('x', 900_000)}}"}""");
        }

        var context = new DefaultHttpContext { RequestServices = node.Services, Request = { Method = "GET", QueryString = new("?n=1") } };
        var deadline = Deadline.After(Eventually.Limit);
        context.Features.Set(new RequestDeadline(deadline));
        context.Features.Set(new ClientInput(new CancellationToken(canceled: true)));
        await Eventually.Holds(() => deadline.RemainingOf(TimeSpan.FromSeconds(1)) == TimeSpan.Zero);

        var response = await node.Services.GetRequiredService<QueryHandler>().List("things", context);

        Assert.Equal("needs-index", Assert.IsType<Problem>(response).Type);
    }

    [Fact]
    public async Task Compressing_parsing_and_patching_wait_for_their_turn_only_until_the_timeout()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        var large = $$"""{"text":"{{new string('x', 50_000)}}"}""";
        var version = (await node.Put("/v1/things/a", large)).Is(201)["ETag"];
        var scheduler = node.Services.GetRequiredService<Scheduler>();
        using var reads = await scheduler.Reads.Turns.Take(ClientId.OfKey("other"), scheduler.Reads.Turns.Seats, Cancelled);
        using var writes = await scheduler.Writes.Turns.Take(ClientId.OfKey("other"), scheduler.Writes.Turns.Seats, Cancelled);

        TestResponse[] responses =
        [
            await node.Get("/v1/things/a?timeout=50", ("Accept-Encoding", "gzip")),
            await node.Post("/v1/things/_find?timeout=50", """{"where":{"name":"M\u00fcller"}}"""),
            await node.Put("/v1/things/a?timeout=50", large),
            await node.Merge("/v1/things/a?timeout=50", """{"n":1}"""),
        ];

        Assert.All(responses, response => Assert.Equal("none", response.IsProblem(429, "overloaded").Field("outcome")));
        Assert.Equal(version, (await node.Get("/v1/things/a")).Is(200)["ETag"]);
    }

    [Fact]
    public async Task A_write_that_times_out_waiting_for_other_writes_with_many_unique_values_gets_429_and_small_writes_do_not_wait()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/stays/_indexes/nights", """{"path":"nights[]","unique":true}""")).Is(201);
        var turns = node.Services.GetRequiredService<Scheduler>().UniqueValues;
        using (await turns.Take(ClientId.OfKey("other"), turns.Seats, Cancelled))
        {
            (await node.Put("/v1/stays/a", """{"nights":[1,2,3]}""")).Is(201);
            (await node.Send("DELETE", "/v1/stays/a?timeout=50")).IsProblem(429, "overloaded");
        }

        (await node.Send("DELETE", "/v1/stays/a")).Is(204);
        Assert.NotNull(await turns.TryTake(ClientId.OfKey("other"), turns.Seats, TimeSpan.Zero, Cancelled));
    }

    [Fact]
    public async Task A_write_with_many_unique_values_keeps_its_seats_after_its_timeout_while_it_may_still_be_applied()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        (await leader.Put("/v1/stays/_indexes/nights", """{"path":"nights[]","unique":true}""")).Is(201);
        var turns = leader.Services.GetRequiredService<Scheduler>().UniqueValues;
        await Task.WhenAll(cluster.Nodes.Where(node => node != leader).Select(node => node.Name).ToList().Select(cluster.Kill));

        await Eventually.Holds(async () => (await leader.Send("DELETE", "/v1/stays/a?timeout=200")).Status == 504 && !await AreAllFree());
        await Eventually.Holds(AreAllFree);

        async Task<bool> AreAllFree()
        {
            using var turn = await turns.TryTake(ClientId.OfKey("other"), turns.Seats, TimeSpan.FromMilliseconds(500), Cancelled);
            return turn is not null;
        }
    }
}
