namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>
/// Applying the log must not depend on the runtime. upgrade-newest.sh provides a release, and the runtime that it is built for.
/// </summary>
[Tier(Tier.Release)]
public sealed class MixedRuntimeTests : ClusterTest
{
    private const int WritesOfEachLeader = 600;
    private const string Things = "/v1/things";

    private static readonly string[] Numbers =
    [
        "0", "-0", "0.0", "1", "1.0", "10e-1", "1.25E-02", "0.0125", "4.35", "0.1", "0.30000000000000004", "9007199254740993",
        "9007199254740992", "79228162514264337593543950336", "1e400", "-1e-400", "123456789012345678901234567890.123456789", "5e-324",
    ];

    private static readonly string[] Times =
    [
        "2026-12-22T10:00:00Z", "2026-12-22T11:00:00+01:00", "2026-12-22 11:00:00+01", "2026-12-22t10:00:00.000z", "2026-12-22",
        "2016-12-31T23:59:60Z", "0001-01-01T00:00:00+14:00", "9999-12-31T23:59:59.999999999-12:00", "2026-02-30T00:00:00Z",
    ];

    /// <summary>As in JSON. Some have unusual cases, and some are new in Unicode 16, 17 or 18.</summary>
    private static readonly string[] Letters =
    [
        "a", "A", "ß", "ẞ", "İ", "ı", "K", @"\u212A", "é", @"e\u0301", @"\u00E9", "ǅ", "ς", "🕙",
        @"\uD83D\uDD59", @"\u0000", @"\u00A0",
        @"\uA7CB", @"\uA7CE", @"\uA7D2", @"\u20C1", @"\u20C3", @"\u088F", @"\uFFFF",
    ];

    private static readonly (string Path, string Json)[] Definitions =
    [
        ("_indexes/name", """{"path":"name","unique":true,"ignoreCase":true}"""),
        ("_indexes/slot", """{"paths":["n","at"],"unique":true,"filter":{"n":{"$gte":0.0125}}}"""),
        ("_indexes/at", """{"path":"at","unique":true,"where":"n[in]=0,1,4.35"}"""),
        ("_indexes/n", """{"path":"n"}"""),
        ("_schema", """{"properties":{"name":{"pattern":"^\\P{Sc}"},"n":{"maximum":1e300},"tags":{"uniqueItems":true}}}"""),
    ];

    [Fact]
    public async Task Nodes_on_two_runtimes_reach_equal_digests_whichever_leads()
    {
        var otherDotNet = Environment.GetEnvironmentVariable("RESTREPLICAS_OTHER_DOTNET");
        Assert.SkipWhen(otherDotNet is null, "RESTREPLICAS_OTHER_DOTNET names no second runtime. upgrade-newest.sh sets it.");
        var cluster = PrepareCluster(new() { RedisServers = 0, HasStableLeader = true, Settings = { ["Writes__OnFollower"] = "Forward" } });
        var usual = cluster.Nodes[0];
        var other = cluster.Nodes[1];
        other.DotNet = otherDotNet;
        other.Program = Environment.GetEnvironmentVariable("RESTREPLICAS_EARLIER")!;
        await cluster.Start();
        await cluster.WaitUntilAllAreVoters();
        Assert.NotEqual(RuntimeOf(usual), RuntimeOf(other));
        var random = new Random(GeneratedIds.Seed);
        foreach (var (path, json) in Definitions)
        {
            (await usual.Http.Put($"{Things}/{path}", json)).Succeeded();
        }

        foreach (var leader in new[] { usual, other })
        {
            await Eventually.Holds(async () => await leader.Leads() || await AskToLead(leader));
            var statuses = new HashSet<int>();
            for (var i = 0; i < WritesOfEachLeader; i++)
            {
                statuses.Add((int)(await Write(leader.Http, random)).Status);
            }

            Assert.Superset(new HashSet<int> { 200, 201, 409, 422 }, statuses);
            Assert.DoesNotContain(statuses, status => status >= 500);
            await AssertEqualStates(cluster);
        }
    }

    private static string RuntimeOf(ReplicaProcess node)
    {
        using var process = Process.GetProcessById(node.Process.Id);
        return process.Modules.Cast<ProcessModule>().First(module => module.ModuleName == "libcoreclr.so").FileName;
    }

    private static async Task<bool> AskToLead(ReplicaProcess node) =>
        (await node.Http.Ask("POST", $"/cluster/transfer?to={node.Name}")).IsSuccess && await node.Leads();

    private static Task<Reply> Write(HttpClient http, Random random)
    {
        var id = $"d{random.Next(40)}";
        var number = random.GetItems(Numbers, 1)[0];
        var time = random.GetItems(Times, 1)[0];
        var name = string.Concat(random.GetItems(Letters, random.Next(1, 3)));
        string[] updates =
        [
            $$""" "$inc":{"n":{{number}}} """,
            $$""" "$mul":{"n":{{number}}} """,
            $$""" "$max":{"at":"{{time}}","n":{{number}}} """,
            $$""" "$addToSet":{"tags":{{number}}} """,
            $$""" "$push":{"tags":"{{name}}"} """,
            $$""" "$set":{"name":"{{name}}","x{{name}}":1} """,
        ];
        return random.Next(10) switch
        {
            0 => http.Ask("DELETE", $"{Things}/{id}"),
            < 5 => http.Put($"{Things}/{id}", $$"""{"name":"{{name}}","n":{{number}},"at":"{{time}}"}"""),
            _ => http.Ask("POST", $"{Things}/_update", $$"""{"where":{".id":"{{id}}"},"update":{ {{random.GetItems(updates, 1)[0]}} } }"""),
        };
    }

    private static async Task AssertEqualStates(TestCluster cluster)
    {
        List<JsonElement> digests = [];
        await Eventually.Holds(async () =>
        {
            var nodes = (await cluster.Nodes[0].Http.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray();
            digests = [.. nodes.Where(node => node.TryGetProperty("digest", out _)).Select(node => node.GetProperty("digest"))];
            var indexes = digests.Select(digest => digest.GetProperty("index").GetInt64());
            return digests.Count == cluster.Nodes.Count && indexes.Distinct().Count() == 1;
        });
        Assert.Single(digests.Select(digest => digest.GetProperty("sum").GetString()).Distinct());

        var lists = await Task.WhenAll(cluster.Nodes.Select(node => node.Http.Get($"{Things}?sort=n&consistency=linearizable")));
        Assert.Single(lists.Select(list => list.Json.GetProperty("items").GetRawText()).Distinct());
    }
}
