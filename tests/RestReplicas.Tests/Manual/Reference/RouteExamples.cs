using RestReplicas.Api.Queries;
using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.Manual.Reference;

/// <summary>Chooses the reference's requests. Those of Swagger UI must destroy nothing, so many of them select nothing.</summary>
internal static class RouteExamples
{
    /// <summary>The ids and documents of the collection <c>books</c>, which get the positions 1.2 and 1.3.</summary>
    public static readonly (string Id, string Json)[] Books =
    [
        ("edda", """{"title":"Edda","author":"Snorri","pages":300}"""),
        ("heimskringla", """{"title":"Heimskringla","author":"Snorri","pages":850}"""),
    ];

    private const string Index = "/v1/books/_indexes/by-author";
    private const string Thick = """ "where":{"pages":{"$gte":500}}""";

    public static RouteExample Of(Route route)
    {
        var usual = RouteExample.OfSwaggerUi(route);
        return route.Docs.Id switch
        {
            "putDocument" => usual with { Stage = Stage.Empty },
            "patchDocuments" => usual with { Target = "/v1/books?author=Snorri" },
            "patchDocumentsWhere" => usual with { Body = $$"""{"patch":{"archived":true},{{Thick}}}""" },
            "deleteDocuments" => usual with { Target = "/v1/books?pages[gte]=500" },
            "deleteDocumentsWhere" => usual with { Body = $"{{{Thick}}}" },
            "listIndexes" or "getIndex" or "deleteIndex" => usual with { Before = CreateIndex },
            "validateDocuments" => usual with { Body = """{"schema":{"properties":{"pages":{"type":"integer","maximum":500}}}}""" },
            "getSchema" or "deleteSchema" => usual with { Before = CreateSchema },
            "listVersions" or "forgetVersions" => usual with { Before = ChangeEdda },
            "restoreDocuments" => usual with { Body = """{"at":"1.4","where":{"author":"Snorri"}}""", Before = DeleteEdda },
            "eraseVersions" => usual with { Body = """{"where":{"title":"Edda"}}""", Before = DeleteEdda },
            "getCluster" => usual with { Stage = Stage.Follower, IsReport = true, Before = WaitForChecks },
            "followClusterEvents" => usual with { Stage = Stage.Follower, IsReport = true },
            "getClusterHistory" => usual with { Target = "/cluster/history?limit=1", IsReport = true, Before = WaitForHistory },
            "getMetrics" => usual with { IsReport = true },
            "getQueryShapes" => usual with { IsReport = true, Before = QueryWithoutIndex },
            "getRolledBack" => usual with { Stage = Stage.FormerLeader },
            "checkFollower" => usual with { Stage = Stage.Follower },
            "getRevocations" => usual with { Stage = Stage.Keys, Before = node => node.Revoke() },
            "addVoter" => usual with { Target = "/cluster/voters/n4", Stage = Stage.LeaderWithLearner },
            "transferLeadership" => usual with { Target = "/cluster/transfer?to=n2", Stage = Stage.Leader },
            "compactNode" => usual with { Target = "/cluster/compact/n2", Stage = Stage.Follower, IsReport = true },
            "removeVoter" => usual with { Target = "/cluster/voters/n3", Stage = Stage.Leader },
            "revokeKeys" => usual with { Body = """{"name":"leaver"}""", Stage = Stage.Keys },
            "raiseLevel" => usual with { Stage = Stage.Upgraded },
            _ => usual,
        };
    }

    private static async Task CreateIndex(WebNode node)
    {
        (await node.Put(Index, """{"path":"author"}""")).Is(201);
        await Eventually.Holds(async () => (await node.Get(Index)).Field("state") == "ready");
    }

    private static async Task CreateSchema(WebNode node) =>
        (await node.Put("/v1/books/_schema", """{"type":"object","required":["title"]}""")).Is(201);

    private static async Task ChangeEdda(WebNode node) => (await node.Merge("/v1/books/edda", """{"pages":320}""")).Is(200);

    private static async Task DeleteEdda(WebNode node) => (await node.Send("DELETE", "/v1/books/edda")).Is(204);

    /// <summary>The query reads enough documents for the node to suggest an index.</summary>
    private static async Task QueryWithoutIndex(WebNode node)
    {
        var post = """{"op":"post","collection":"books","document":{"author":"Sturla"}}""";
        var operations = string.Join(',', Enumerable.Repeat(post, QueryStatistics.ManyDocuments));
        (await node.Post("/v1/_batch", $$"""{"operations":[{{operations}}]}""")).Is(200);
        (await node.Get("/v1/books?author=Snorri")).Is(200);
    }

    private static Task WaitForHistory(WebNode node) =>
        Eventually.Holds(async () => (await node.Get("/cluster/history")).Text.Contains("\"serving\":true", StringComparison.Ordinal));

    private static Task WaitForChecks(WebNode node) =>
        Eventually.Holds(async () => !(await node.Get("/cluster")).Text.Contains("\"pending\"", StringComparison.Ordinal));
}
