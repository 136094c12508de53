namespace RestReplicas.Tests.Api.FirstMatches;

/// <summary>The requests that tests of <c>_update</c> share.</summary>
internal static class UpdateRequests
{
    public const string Claim =
        """{"where":{"state":"waiting"},"sort":"-priority","update":{"$set":{"state":"running"},"$inc":{"tries":1}}}""";

    public const string UniqueName = """{"path":"name","unique":true}""";

    public static string Job(int priority) => $$"""{"state":"waiting","priority":{{priority}}}""";

    public static string UpsertOf(string where, string update = """{"$inc":{"n":1}}""") =>
        $$"""{"where":{{where}},"update":{{update}},"upsert":true}""";

    public static string Count(object name) => UpsertOf($$"""{"name":"{{name}}"}""");

    /// <summary>Turns the body of an <c>_update</c> into an operation of a batch.</summary>
    public static string OperationOf(string collection, string body) => $$"""{"op":"patch","collection":"{{collection}}",{{body[1..]}}""";

    public static Task<TestResponse> Update(this WebNode node, string collection, string body, string? key = null) =>
        node.Post($"/v1/{collection}/_update?timeout=60000", body, key is null ? [] : [("Idempotency-Key", key)]);

    public static int Number(this TestResponse item, string field) => item.Json.GetProperty("document").GetProperty(field).GetInt32();
}
