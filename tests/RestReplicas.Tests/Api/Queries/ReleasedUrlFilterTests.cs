using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>
/// Filters in URLs keep their meaning. tests/e2e/upgrade-others.sh builds the last release without JSON filters, and names its
/// RestReplicas.dll in RESTREPLICAS_EARLIER. Two changes are intended: a range treats a space and a T in a time alike, and a change
/// with <c>ne</c> is refused where stored arrays have the value.
/// </summary>
public sealed class ReleasedUrlFilterTests : FolderTest
{
    private const int Seeds = 8;
    private const int QueriesPerSeed = 500;

    private static readonly string[] SortPaths = ["a", "b", "n", "name", "at", "a.b", "a.0", "tags", "lines.sku", "lines.0.sku", ".id"];

    private static readonly string[] Paths =
        [.. SortPaths, "at", "a[]", "a.b[]", "tags[]", "at[]", "lines[]", "tags.33", "[a,name]", "[tags[],b]", @"x\.y", "$type", "nowhere"];

    private static readonly IndexSet[] Indexes =
    [
        IndexSet.None,
        new("plain", ["a", "b", "n", "name", "at", "a.b", "a.0", "tags", "lines.sku", "lines.0.sku"]),
        new("elements", ["a[]", "a.b[]", "tags[]", "at[]", "lines[]"]),
        new("compound", ["n,name", "n,at", "a,b", "tags[],at", "name,a[]", "at,n"]),
    ];

    [Fact, Tier(Tier.Extended)]
    public async Task Filters_in_URLs_get_the_same_responses_as_from_the_earlier_release()
    {
        var earlierUrl = await StartEarlierRelease();
        var node = Own(await WebNode.StartAlone(Folder));
        var differences = new Differences();
        foreach (var seed in Dice.Seeds(Seeds))
        {
            using var earlier = new SampleCollection(earlierUrl, $"seed{seed}");
            using var current = new SampleCollection(node.Url, $"seed{seed}");
            await Compare(seed, earlier, current, differences);
        }

        differences.AssertNone();
    }

    private static async Task Compare(int seed, SampleCollection earlier, SampleCollection current, Differences differences)
    {
        var dice = new Dice(seed);
        var documents = new DocumentGenerator(dice, isPortable: false).Documents(120);
        var withoutSpaces = string.Join(',', documents.Where(one => !HasSpaceInTime($"{one.Json}")).Select(one => one.Id));
        foreach (var collection in new[] { earlier, current })
        {
            await collection.Write(documents);
            await collection.Define(Indexes[seed % Indexes.Length].Definitions);
        }

        for (var i = 0; i < QueriesPerSeed; i++)
        {
            var conditions = UrlCondition.Draw(dice, documents, Paths)
                .ConvertAll(one => one.IsRange ? one with { Value = NaiveValues.WithT(one.Value) } : one);
            if (conditions.Exists(one => one is { Path: ".id", Operator: "like" }))
            {
                continue; // with a value of digits, the release lists each document twice
            }

            var filters = string.Join('&', conditions);
            if (conditions.Exists(one => one.IsRange && HasTimeOfDay(one.Value)))
            {
                filters += $"&.id[in]={withoutSpaces}";
            }

            var (method, target) = DrawRequest(dice, filters, mayDelete: !conditions.Exists(one => one.Operator == "ne"));
            var expected = await Outcome(earlier, method, target, documents);
            var actual = await Outcome(current, method, target, documents);
            differences.CompareIds($"SEED={seed} {method} {target}", expected, actual, documents);
        }
    }

    private static bool HasTimeOfDay(string text) => text.StartsWith("2026-", StringComparison.Ordinal) && text.Contains('T');

    private static bool HasSpaceInTime(string text) => NaiveValues.WithT(text) != text;

    private static (string Method, string Target) DrawRequest(Dice dice, string filters, bool mayDelete) => dice.Below(100) switch
    {
        < 5 when mayDelete => ("DELETE", $"?{filters}"),
        < 15 => ("GET", $"/_summary?{filters}&group={dice.Pick("n", "name", "a", "at[day]", "lines.sku")}&sum=n&max=serial"),
        < 55 => ("GET", $"?{filters}&fields=serial&limit=1000"),
        _ => ("GET", $"?{filters}&fields=serial&limit={dice.Pick(7, 50)}&sort={dice.Pick("", "-")}{dice.Pick(SortPaths)}"),
    };

    /// <summary>Returns the ids of a list, the groups of an aggregation, the ids that a deletion leaves, or a refusal.</summary>
    private static async Task<List<string>> Outcome(SampleCollection collection, string method, string target, List<SampleDocument> all)
    {
        var pages = await collection.Ask(method, target);
        if (pages[^1].Status == 200 && method == "DELETE")
        {
            pages = await collection.Ask("GET", "?fields=serial&limit=1000");
            await collection.Write(all);
        }

        var isAggregation = pages[^1].Status == 200 && target.StartsWith("/_summary", StringComparison.Ordinal);
        return isAggregation ? [.. SampleCollection.ItemsIn(pages).Select(DescribeGroup)] : SampleCollection.IdsIn(pages);
    }

    /// <summary>A group of equal values is spelt as in the first document that is read, which depends on the plan.</summary>
    private static string DescribeGroup(JsonElement group)
    {
        var by = group.GetProperty("by");
        var value = by.EnumerateObject().Select(field => field.Value).FirstOrDefault();
        return value.ValueKind == JsonValueKind.Number && value.TryGetDecimal(out var number)
            ? group.GetRawText().Replace($"\"by\":{by}", number.ToString("G29", CultureInfo.InvariantCulture), StringComparison.Ordinal)
            : JsonSerializer.Serialize(group);
    }

    private async Task<string> StartEarlierRelease()
    {
        var program = Needs.EarlierRelease();
        var url = $"http://127.0.0.1:{Ports.Free()}";
        var peerUrl = $"http://127.0.0.1:{Ports.Free()}";
        string[] arguments =
        [
            program, "--Node:Name=n1", $"--Node:PublicUrl={url}", $"--Node:PeerUrl={peerUrl}", $"--Cluster:Voters:n1={peerUrl}",
            $"--Node:DataDirectory={Path.Combine(Folder, "earlier")}", "--Node:Rehearse=false",
            "--Reads:TimeLimit=00:00:50", "--Writes:TimeLimit=00:00:50", "--Replication:SaveLimit=00:00:30",
        ];
        await Own(new ChildProcess(Programs.DotNet, arguments)).WaitForLine("serves as leader");
        return url;
    }
}
