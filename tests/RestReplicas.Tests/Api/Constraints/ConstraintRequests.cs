using Dapper;
using Microsoft.Extensions.Hosting;
using RestReplicas.Common;
using RestReplicas.Configuration.Loading;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.History;
using RestReplicas.Documents.Maintenance;
using RestReplicas.Model.History;
using RestReplicas.Model.Lists;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>The requests and assertions that tests of unique indexes and schemas share.</summary>
internal static class ConstraintRequests
{
    public const string UniqueN = """{"path":"n","unique":true}""";
    public const string UniqueElementsOfN = """{"path":"n[]","unique":true}""";

    /// <summary>Defines the index <c>one</c>.</summary>
    public static Task<TestResponse> DefineIndex(
        this WebNode node, string collection, string json = UniqueN, params (string, string)[] headers) =>
        node.Put($"/v1/{collection}/_indexes/one", json, headers);

    /// <summary>Returns the index <c>one</c> with all entries applied that any client has heard of.</summary>
    public static Task<TestResponse> Index(this WebNode node, string collection) =>
        node.Get($"/v1/{collection}/_indexes/one?consistency=linearizable");

    /// <summary>Asks for the index <c>one</c> with a short timeout, until the answer is that it is being checked.</summary>
    public static Task<TestResponse> DefineWithoutWaiting(this WebNode node, string collection) => Eventually.NotNull(
        async () => await node.Put($"/v1/{collection}/_indexes/one?timeout=200", UniqueN) is { Status: 202 } answer ? answer : null,
        () => "the request was never accepted");

    public static Task<TestResponse> PutN(this WebNode node, string collection, string id, object n, params (string, string)[] headers) =>
        node.Put($"/v1/{collection}/{id}", N(n), headers);

    public static Task<TestResponse> Delete(this WebNode node, string path, params (string, string)[] headers) =>
        node.Send("DELETE", path, headers);

    public static Task<TestResponse> Batch(this WebNode node, params IEnumerable<string> operations) =>
        node.Post("/v1/_batch", BatchOf(operations));

    public static string BatchOf(params IEnumerable<string> operations) => $$"""{"operations":[{{string.Join(',', operations)}}]}""";

    public static string PutOf(string collection, string id, string json) =>
        $$"""{"op":"put","collection":"{{collection}}","id":"{{id}}","document":{{json}}}""";

    public static string DeleteOf(string collection, string id) => $$"""{"op":"delete","collection":"{{collection}}","id":"{{id}}"}""";

    /// <summary>Returns a document with one member.</summary>
    public static string N(object json) => $$"""{"n":{{json}}}""";

    /// <summary>Returns an array of consecutive numbers.</summary>
    public static string Numbers(int first, int count) => $"[{string.Join(',', Enumerable.Range(first, count))}]";

    /// <summary>Writes the documents d0000, d0001 and so on, each with its number as <c>n</c>.</summary>
    public static Task FillNumbered(this WebNode node, string collection, int count) => node.FillWith(collection, count, i => N(i));

    public static async Task FillWith(this WebNode node, string collection, int count, Func<int, string> document) =>
        (await node.Batch(Enumerable.Range(0, count).Select(i => PutOf(collection, $"d{i:D4}", document(i))))).Is(200);

    /// <summary>Returns the member <c>n</c> of all documents, as <c>a=1 b=2</c>.</summary>
    public static async Task<string> Values(this WebNode node, string collection)
    {
        var items = (await node.Get($"/v1/{collection}")).Is(200).Json.GetProperty("items").EnumerateArray();
        return string.Join(' ', items.Select(item => $"{item.GetProperty("id")}={item.GetProperty("document").GetProperty("n")}"));
    }

    /// <summary>Reads a short list until it comes as one page: with <c>.valid</c>, time can end a page after any document.</summary>
    public static async Task<TestResponse> ReadAsSinglePage(this WebNode node, string url, params (string, string)[] headers)
    {
        TestResponse? page = null;
        await Eventually.Holds(async () =>
        {
            page = await node.Get(url, headers);
            return page.Status != 422 && page.Is(200).Field("next") is null && page.Field("countIsExact") != "False";
        });
        return page!;
    }

    /// <summary>Restores the documents that are missing since just before a change.</summary>
    public static Task<TestResponse> Restore(
        this WebNode node, string collection, TestResponse change, string more = "", params (string, string)[] headers) =>
        node.Send("POST", $"/v1/{collection}/_restore?.at={change["Replica-At"]}{more}", headers);

    /// <summary>Makes one attempt of a restore with an idempotency key.</summary>
    /// <param name="reserve">Is called before each step. If it refuses, the attempt ends as when its leader fails.</param>
    public static async Task<BulkChangeProgress> RestoreWithKey(
        this WebNode node, string collection, string at, string? until, MemoryReserver reserve)
    {
        var moment = PointInTime.Parse(at, isTerm: _ => true)!;
        var end = until is null ? null : PointInTime.Parse(until, isTerm: _ => true);
        var query = new DocumentQuery(collection, [], new([]), After: null) { At = moment, Limits = new(1000, 1000, long.MaxValue) };
        var restore = new BulkRestore(new(moment, end), node.Node, node.Reader, node.Services.GetRequiredService<RestorePointWaiter>());
        var progress = new BulkChangeProgress(new BulkChange(query, restore, int.MaxValue));
        var key = Storage.StoreWorld.Key(collection);
        var attempt = new WriteAttempt(Caller: default, key, Acks.Majority, Deadline.After(Eventually.Limit));
        await node.Services.GetRequiredService<BulkChangeWriter>().Write(attempt, progress, reserve);
        return progress;
    }

    public static TestResponse IsUniqueConflictWith(this TestResponse answer, string? holder, string index = "one")
    {
        answer.IsProblem(409, "not-unique");
        Assert.Equal((index, holder), (answer.Field("index"), answer.Field("holder")));
        return answer;
    }

    /// <param name="ids">The JSON array of the documents that break the index; null if it must not be shown.</param>
    public static TestResponse IsFailedUniqueIndex(this TestResponse answer, string? ids)
    {
        answer.Is(409);
        Assert.Equal(("not-unique", "committed", ids), (answer.Field("type"), answer.Field("outcome"), answer.Field("ids")));
        return answer;
    }

    public static TestResponse Violates(this TestResponse answer, params string[] pointers)
    {
        var errors = answer.IsProblem(422, "schema-violation").Json.GetProperty("errors").EnumerateArray().ToList();
        Assert.Equal(pointers, errors.Select(error => error.GetProperty("pointer").GetString()));
        Assert.All(errors, error => Assert.EndsWith(".", error.GetProperty("detail").GetString(), StringComparison.Ordinal));
        return answer;
    }

    /// <summary>Returns the service that proposes the steps of checks. While it is stopped, an index stays in its state.</summary>
    public static IHostedService UniqueCheckService(this WebNode node) =>
        node.Services.GetServices<IHostedService>().OfType<UniqueEntryKeeper>().Single();

    /// <summary>Counts the stored unique entries of the index that a request has defined.</summary>
    public static long CountUniqueEntries(this WebNode node, string version)
    {
        using var connection = SqliteConnections.OpenReader(node.Data.Database);
        var rule = long.Parse(version.Split('.')[1], CultureInfo.InvariantCulture);
        return connection.QuerySingle<long>("SELECT count(*) FROM claims WHERE rule = @rule", new { rule });
    }
}

/// <summary>A node whose reads wait as long as its writes.</summary>
public sealed class ConstraintNode : WebNodeFixture
{
    protected override (string Key, string Value)[] Settings => [HistoryRequests.LongReadTimeout];
}
