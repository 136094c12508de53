using RestReplicas.Documents.History;

namespace RestReplicas.Tests.Api.History;

[Tier(Tier.Full)]
public sealed class HistoryLimitTests
{
    [Fact]
    public async Task Old_versions_expire_on_every_node_without_further_writes()
    {
        await using var cluster = await HistoryRequests.StartCluster(3, ("History:Keep", "00:00:01"));
        var leader = await cluster.Leader();
        (await leader.Put("/v1/rooms/a", """{"n":1}""")).Is(201);
        (await leader.Put("/v1/rooms/a", """{"n":2}""")).Is(200);
        Assert.Equal("""{"n":2},{"n":1}""", (await leader.Get("/v1/rooms/a/_versions")).JoinItemField("document"));

        foreach (var node in cluster.Nodes)
        {
            await Eventually.Holds(async () => (await node.Get("/v1/rooms/a/_versions")).JoinItemField("document") == """{"n":2}""");
        }

        await leader.Until(status => status.Applied == status.View.Last);
        var applied = leader.Reader.Applied;
        await leader.Services.GetRequiredService<HistoryMonitor>().Poll(Cancelled);
        Assert.Equal(applied, leader.Reader.Applied);
    }

    [Fact]
    public async Task A_leader_that_lacks_the_history_for_a_restore_answers_410_and_names_a_node_that_has_it()
    {
        await using var cluster = WebCluster.Empty(3);
        var cut = await cluster.Start("n1", ("History:Bytes", "1"));
        await cluster.Start("n2");
        await cluster.Start("n3");
        await Lead(cluster, "n1");
        await cut.Fill("quiet", 3);
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        var at = (await cut.Send("DELETE", "/v1/quiet?.id[gte]=d")).Is(200)["Replica-At"];
        await Eventually.Holds(async () => (await cut.Get($"/v1/quiet?.at={at}")).Status == 410);
        await cluster["n2"].CatchesUpWith(cut);
        var restore = $"/v1/quiet/_restore?.at={at}";

        // A refusal names only a node that has answered the leader within a second.
        await Eventually.Holds(async () =>
            (await cut.Send("POST", restore)).IsProblem(410, "history-gone").Field("detail").ContainsAll("POST /cluster/transfer?to=n2"));
        await Eventually.Holds(async () => (await cut.Get("/cluster")).Text.Contains("\"shortHistories\":", StringComparison.Ordinal));
        Assert.DoesNotContain(cut.Status.Warnings, warning => warning.Contains("history", StringComparison.Ordinal));
        Assert.Matches(@"(?m)^restreplicas_history_short [12]$", (await cut.Get("/metrics")).Is(200).Text);
        Assert.Contains("restreplicas_history_short 0", (await cluster["n2"].Get("/metrics")).Text, StringComparison.Ordinal);

        await Lead(cluster, "n2");
        Assert.Equal("3", (await cluster["n2"].Send("POST", restore)).Is(200).Field("restored"));

        await cluster.AdvanceClocks(TimeSpan.FromHours(25));
        await cluster.AdvanceClocks(TimeSpan.FromHours(25));
        await Eventually.Holds(() => cut.Reporter.Describe().ShortHistories is null or 1); // the clock's own collection is cut, too
    }

    private static Task Lead(WebCluster cluster, string name) => Eventually.Holds(async () =>
    {
        var leader = await cluster.Leader();
        if (leader.Name != name)
        {
            await leader.Send("POST", $"/cluster/transfer?to={name}");
        }

        return leader.Name == name;
    });
}
