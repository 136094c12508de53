using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>A bulk change that shows how often it has passed each document.</summary>
internal static class IncrementRequests
{
    /// <param name="more">Further parameters, each after an ampersand.</param>
    public static Task<TestResponse> Increment(this WebNode node, string collection, string more, params (string, string)[] headers) =>
        node.Send("PATCH", $"/v1/{collection}?n[gte]=0{more}", WebNode.Content("""{"$inc":{"n":1}}"""), headers);

    /// <summary>Returns the field <c>n</c> of all documents, separated by spaces.</summary>
    public static async Task<string> Increments(this WebNode node, string collection) =>
        string.Join(' ', (await node.Get($"/v1/{collection}")).PageItems().Select(item => item.GetProperty("document").GetProperty("n")));
}
