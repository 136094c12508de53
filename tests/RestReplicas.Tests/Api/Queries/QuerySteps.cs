using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RestReplicas.Documents.Maintenance;
using RestReplicas.Replication.Pending;
using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Fills collections, and queries them with a timeout that a busy machine does not reach.</summary>
internal static partial class QuerySteps
{
    public static readonly (string Name, string Value) ExactCount = ("Prefer", "count=exact");

    public static readonly (string Name, string Value) InParts = ("Prefer", "partial");

    /// <summary>Stores documents whose ids are their numbers, from 00000.</summary>
    /// <param name="indexes">The paths of the indexes i0, i1 and so on, each separated by commas.</param>
    public static async Task StoreNumbered(this WebNode node, string name, IEnumerable<string> documents, params string[] indexes)
    {
        using var collection = new SampleCollection(node.Url, name);
        if (indexes.Length > 0)
        {
            await collection.Define(new IndexSet(name, indexes).Definitions);
        }

        foreach (var batch in documents.Select((json, number) => new SampleDocument($"{number:D5}", JsonElement.Parse(json))).Chunk(1000))
        {
            await collection.Write(batch);
        }
    }

    /// <summary>Stores a document without the leader's checks, as a restore does.</summary>
    public static async Task StoreUnchecked(this WebNode node, string collection, string id, string json)
    {
        var put = new Change.Put(collection, id, Condition: null, Encoding.UTF8.GetBytes(json));
        await node.Node.Write(new Command(Key: null, [put]), Acks.Majority, Eventually.Limit, Cancelled);
    }

    /// <summary>Sets <c>Documents:MaxScan</c>, which ends a query as its timeout does.</summary>
    public static void StopQueriesAfter(this WebNode node, int? documents) =>
        node.Services.GetRequiredService<DocumentOptions>().MaxScan = documents;

    /// <summary>Stops the service that removes the rows of expired documents and emptied collections.</summary>
    public static Task KeepHiddenRows(this WebNode node)
    {
        // The host would take the service's cancellation for a failure, and stop.
        var host = node.Services.GetRequiredService<IOptions<HostOptions>>().Value;
        host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore;
        return node.Services.GetServices<IHostedService>().OfType<HiddenDocumentRemover>().Single().StopAsync(Cancelled);
    }

    /// <param name="target">What follows /v1/, with a query string.</param>
    public static Task<TestResponse> GetQuery(this WebNode node, string target, params (string Name, string Value)[] headers) =>
        node.Get($"/v1/{target}&timeout=60000", headers);

    public static Task<TestResponse> PostQuery(
        this WebNode node, string route, string json, params (string Name, string Value)[] headers) =>
        node.Post($"/v1/{route}?timeout=60000", json, headers);

    /// <summary>Returns the items of a page and of all pages after it.</summary>
    public static async Task<List<JsonElement>> ReadToLastPage(this WebNode node, string target, TestResponse page)
    {
        var items = page.PageItems();
        for (var pages = 1; page.Field("next") is { } cursor; pages++)
        {
            Assert.True(pages < 1000, $"The pages of {target} do not end.");
            page = await node.GetQuery($"{target}&cursor={cursor}");
            items.AddRange(page.PageItems());
        }

        return items;
    }

    public static List<JsonElement> PageItems(this TestResponse page) => [.. page.Is(200).Json.GetProperty("items").EnumerateArray()];

    /// <summary>Returns the ids without their leading zeros, separated by spaces.</summary>
    public static string IdNumbers(this IEnumerable<JsonElement> items) =>
        string.Join(' ', items.Select(item => int.Parse(item.GetProperty("id").GetString()!, CultureInfo.InvariantCulture)));

    public static string IdNumbers(this TestResponse page) => page.PageItems().IdNumbers();

    public static int SumOfTotals(this IEnumerable<JsonElement> groups, string path) =>
        groups.Sum(item => item.GetProperty("sum").GetProperty(path).GetInt32());

    public static (int Count, bool IsExact) CountOfMatches(this TestResponse page) =>
        (page.Is(200).Json.GetProperty("count").GetInt32(), page.Json.GetProperty("countIsExact").GetBoolean());

    /// <summary>Parses the entry <c>list</c> or <c>count</c> of <c>Server-Timing</c>.</summary>
    public static (int Documents, string Plan) TimingOf(this TestResponse response, string entry)
    {
        var match = Assert.Single(TimingEntry().Matches(response.Is(200)["Server-Timing"] ?? ""), one => one.Groups[1].Value == entry);
        return (int.Parse(match.Groups[2].Value, CultureInfo.InvariantCulture), match.Groups[3].Value);
    }

    [GeneratedRegex("""(\w+);(?:dur=[\d.]+;)?desc="(\d+) documents read, ([^"]+)""")]
    private static partial Regex TimingEntry();
}
