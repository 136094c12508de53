using Dapper;
using Microsoft.Data.Sqlite;
using RestReplicas.Tests.Api.Consistency;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.Limits;

/// <summary>What becomes of a request is bounded like the request, on every route that writes.</summary>
[Tier(Tier.Full)]
public sealed class LargeResultTests : FolderTest
{
    private const int Documents = 100;
    private const int MaxBytes = 60_000;
    private const int MaxEntryBytes = (1 << 20) - 800_000;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Patches_that_greatly_enlarge_documents_produce_log_entries_within_the_replication_message_size_limit(int seed)
    {
        await using var node = await LongTimeoutNode.Start(
            Folder, ("Documents:MaxBytes", $"{MaxBytes}"), ("Documents:MaxBatchBytes", "120000"), ("Replication:BatchBytes", "800000"), ("Replication:MessageBytes", "1048576"));
        var random = new Random(seed);
        var term = node.Node.Status.View.Term;
        for (var i = 0; i < 30; i++)
        {
            // Each request is at most as large as a document, and may make much of each of a hundred.
            var operations = Enumerable.Range(0, Documents).Select(id => $$$"""{"op":"put","collection":"c","id":"d{{{id:00}}}","document":{"n":{{{id}}},"a":"{{{new string('a', random.Next(500))}}}"}}""");
            (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Is(200);
            var grown = string.Join(',', Enumerable.Range(0, random.Next(12)).Select(k => $$"""{"op":"copy","from":"","path":"/{{k}}"}"""));
            var patch = random.Next(2) == 0 ? $"[{grown}]" : $$"""{"b":"{{new string('b', random.Next(MaxBytes - 1000))}}"}""";
            var name = $"{seed}, {i}: {patch[..Math.Min(patch.Length, 100)]}";
            switch (random.Next(6))
            {
                case 0:
                    var (changed, cursor) = (0, "");
                    do
                    {
                        var answer = (await node.Send("PATCH", $"/v1/c?n[gte]=0{cursor}", WebNode.Json(System.Text.Encoding.UTF8.GetBytes(patch)), QuerySteps.InParts)).Is(200);
                        changed += int.Parse(answer.Field("patched")!, CultureInfo.InvariantCulture) + int.Parse(answer.Field("unfit")!, CultureInfo.InvariantCulture);
                        cursor = answer.Field("next") is { } next ? $"&cursor={next}" : "";
                    }
                    while (cursor.Length > 0);
                    Assert.True(changed == Documents, name);
                    break;
                case 1:
                    var many = Enumerable.Range(0, random.Next(1, Documents)).Select(id => $$"""{"op":"patch","collection":"c","id":"d{{id:00}}","patch":[{{grown}}]}""");
                    IsBounded(await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', many)}}]}"""), name);
                    break;
                case 2:
                    IsBounded(await node.Send("PATCH", "/v1/c/d00", WebNode.Json(System.Text.Encoding.UTF8.GetBytes(patch))), name);
                    break;
                case 3:
                    IsBounded(await node.Put("/v1/c/_indexes/n", """{"path":"n"}"""), name);
                    IsBounded(await node.Send("DELETE", "/v1/c?n[gte]=0"), name);
                    break;
                case 4:
                    var whole = $$"""{"c":"{{new string('c', random.Next(MaxBytes - 1000))}}"}""";
                    IsBounded(await node.Put("/v1/c/d01", whole), name);
                    IsBounded(await node.Post("/v1/c", whole), name);
                    break;
                default:
                    IsBounded(await node.Send("DELETE", "/v1/c?all=true"), name);
                    break;
            }
        }

        Assert.Equal(term, node.Node.Status.View.Term);
        await using var file = new SqliteConnection($"Data Source={node.Data.Database};Pooling=False;Mode=ReadOnly");
        Assert.InRange(file.ExecuteScalar<int>("SELECT MAX(LENGTH(payload)) FROM log"), 100_000, MaxEntryBytes);
        Assert.InRange(file.ExecuteScalar<int>("SELECT COALESCE(MAX(LENGTH(body)), 0) FROM documents"), 0, MaxBytes);
    }

    /// <summary>Done, or refused because of the documents: none of them was too much for the log.</summary>
    private static void IsBounded(TestResponse answer, string name) =>
        Assert.True(answer.Status is 200 or 201 || answer.IsProblem(422, "patch-unprocessable").Status == 422, $"{name}: {answer.Text}");
}
