namespace RestReplicas.Tests.Api.History;

[Tier(Tier.Full)]
public sealed class AuthorTests
{
    private static readonly (string, string) Shop = ("X-Api-Key", ApiKeys.Of("shop"));
    private static readonly (string, string) Office = ("X-Api-Key", ApiKeys.Of("office"));

    [Fact]
    public async Task A_follower_reports_updatedBy_and_deletedBy_in_reads_versions_and_the_feed()
    {
        await using var cluster = await Start(3);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        (await follower.Put("/v1/orders/a", """{"n":1}""", Shop, ("Replica-Actor", "J%C3%B6rg%2Fa+b"))).Is(201);
        (await leader.Put("/v1/orders/b", """{"n":2}""", Office)).Is(201);
        (await leader.Put("/v1/orders/c", """{"n":3}""", Office)).Is(201);
        (await leader.Send("DELETE", "/v1/orders?n=3", Shop)).Is(200);
        await follower.CatchesUpWith(leader);

        Assert.Equal("shop/J%C3%B6rg%2Fa%2Bb", (await follower.Get("/v1/orders/a", Shop)).Is(200)["Replica-Updated-By"]);
        Assert.Equal("shop/Jörg/a+b,office", (await follower.Get("/v1/orders", Shop)).JoinItemField("updatedBy"));
        Assert.Equal("shop", (await follower.Get("/v1/orders/c/_versions", Shop)).JoinItemField("deletedBy"));
        var feed = (await follower.Get("/v1/orders/_changes?since=0", Shop)).Is(200).Json.GetProperty("events");
        Assert.Equal("office", feed[1].GetProperty("changes")[0].GetProperty("updatedBy").GetString());
        Assert.Equal("shop", feed[3].GetProperty("changes")[0].GetProperty("deletedBy").GetString());
    }

    [Theory]
    [InlineData(".updatedBy=office", "b")]
    [InlineData(".updatedBy[prefix]=shop/", "a")]
    [InlineData(".updatedBy[ne]=office", "a,c")]
    [InlineData(".updatedBy[in]=shop,office", "b,c")]
    [InlineData("sort=.updatedBy", "b,c,a")]
    public async Task Lists_filter_and_sort_by_updatedBy_with_and_without_an_index(string query, string ids)
    {
        await using var cluster = await Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/orders/a", "{}", Office)).Is(201);
        (await node.Put("/v1/orders/b", "{}", Office)).Is(201);
        (await node.Put("/v1/orders/c", "{}", Shop)).Is(201);
        (await node.Put("/v1/orders/_indexes/by", """{"path":".updatedBy"}""", Office)).Is(201);
        await Eventually.Holds(() => node.Reader.Indexes("orders").Indexes is [{ Progress: null }]);
        (await node.Put("/v1/orders/a", "{}", Shop, ("Replica-Actor", "ann"))).Is(200);

        Assert.Equal(ids, (await node.Get($"/v1/orders?{query}", Shop)).JoinItemField("id"));
        (await node.Send("DELETE", "/v1/orders/_indexes/by", Office)).Is(204);
        Assert.Equal(ids, (await node.Get($"/v1/orders?{query}", Shop)).JoinItemField("id"));
    }

    [Fact]
    public async Task Documents_of_an_emptied_collection_report_who_deleted_them_before_and_after_their_rows_are_purged()
    {
        await using var cluster = await Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/orders/a", "{}", Shop)).Is(201);
        var since = (await node.Put("/v1/orders/b", "{}", Shop)).Is(201)["Replica-Position"];

        (await node.Send("DELETE", "/v1/orders?all=true", Office, ("Replica-Actor", "bo"))).Is(200);
        (await node.Put("/v1/orders/b", "{}", Shop)).Is(201);

        Assert.Equal("office/bo", (await node.Get("/v1/orders/a/_versions", Shop)).JoinItemField("deletedBy"));
        await Eventually.Holds(() => !node.Reader.Emptied().Collections.Any());
        Assert.Equal("office/bo", (await node.Get("/v1/orders/a/_versions", Shop)).JoinItemField("deletedBy"));
        Assert.Equal("-,office/bo", (await node.Get("/v1/orders/b/_versions", Shop)).JoinItemField("deletedBy"));
        var page = (await node.Get($"/v1/orders/_changes?since={since}", Shop)).Is(200);
        Assert.Equal("""{"orders":"office/bo"}""", page.Field("emptiedBy"));
        var changes = page.Json.GetProperty("events").EnumerateArray().SelectMany(told => told.GetProperty("changes").EnumerateArray());
        var removal = changes.Single(change => change.GetProperty("id").GetString() == "a");
        Assert.Equal("office/bo", removal.GetProperty("deletedBy").GetString());
        var stream = await node.Get($"/v1/orders/_changes?since={since}&limit=1", Shop, ("Accept", "text/event-stream"));
        Assert.Contains("""
            "collection":"orders","deletedBy":"office/bo"}
            """, stream.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_malformed_or_too_long_Replica_Actor_gets_400()
    {
        await using var cluster = await Start(1);
        var node = await cluster.Leader();
        var longest = string.Concat(Enumerable.Repeat("%C3%B6", 64));
        foreach (var actor in (string[])["100%", "%zz", "%ff", "a%00b", "a%0Ab", new string('a', 129), $"{longest}a"])
        {
            var refusal = await node.Put("/v1/orders/a", "{}", Shop, ("Replica-Actor", actor));
            Assert.Equal("Replica-Actor", refusal.IsProblem(400, "invalid-request").Field("parameter"));
        }

        (await node.Put("/v1/orders/a", "{}", Shop, ("Replica-Actor", longest))).Is(201);
        Assert.Equal($"shop/{longest}", (await node.Get("/v1/orders/a", Shop))["Replica-Updated-By"]);
    }

    [Fact]
    public async Task Erasing_a_documents_history_keeps_its_current_author_and_is_recorded_in_the_audit_log_under_the_callers_key_name()
    {
        await using var cluster = await Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/orders/a", "{}", Shop)).Is(201);
        (await node.Put("/v1/orders/a", "{}", Shop, ("Replica-Actor", "ann"))).Is(200);

        (await node.Send("DELETE", "/v1/orders/a/_versions", Office)).Is(204);

        Assert.Equal("shop/ann", (await node.Get("/v1/orders/a/_versions", Shop)).JoinItemField("updatedBy"));
        var events = await node.Get("/cluster/history?event=access", Office);
        Assert.Contains("""
            "key":"office","request":"DELETE /v1/orders/a/_versions","status":204
            """, events.Is(200).Text, StringComparison.Ordinal);
    }

    private static Task<WebCluster> Start(int voters)
    {
        var keys = ApiKeys.Settings("shop", "read,write").Concat(ApiKeys.Settings("office", "read,write,monitor,admin"));
        var settings = keys.Select(setting => (setting.Key.Replace("__", ":", StringComparison.Ordinal), setting.Value));
        return HistoryRequests.StartCluster(voters, [("Writes:OnFollower", "Forward"), .. settings]);
    }
}
