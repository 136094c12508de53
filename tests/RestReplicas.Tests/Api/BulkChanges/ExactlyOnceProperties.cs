using System.Text.Json.Nodes;
using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;
using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>
/// A document that has matched throughout is changed exactly once, and the counts are true, whatever happens to the attempts. The model
/// gives each document a role, from which its content at the end follows.
/// </summary>
public sealed class ExactlyOnceProperties
{
    private const int Documents = 400;
    private const string Matches = """ "where":{"selected":true}""";

    private static readonly (string, string)[] Settings =
    [
        ("Writes:OnFollower", "Forward"),
        ("Documents:MaxBytes", "2048"), ("Documents:MaxBatchBytes", "8192"), // about 30 documents in a step
    ];

    private WebCluster _cluster = null!;
    private Dice _dice = null!;
    private Dictionary<string, Role> _roles = [];
    private string _c = "";

    private enum Role
    {
        Match,

        /// <summary>A match whose <c>n</c> is no number.</summary>
        Unfit,

        /// <summary>Another writer makes it a match, and no match, in turn.</summary>
        Flickering,
        Other,
    }

    public static TheoryData<string> Kinds => ["increment", "deletion", "restore", "erasure"];

    private IEnumerable<string> AlwaysMatching => IdsOf(Role.Match).Concat(IdsOf(Role.Unfit));

    [Theory, Tier(Tier.Full)]
    [MemberData(nameof(Kinds))]
    public async Task Each_match_is_changed_exactly_once_and_the_counts_are_true(string kind)
    {
        await using var cluster = await HistoryRequests.StartCluster(3, Settings);
        _cluster = cluster;
        foreach (var seed in Dice.Seeds(3))
        {
            _dice = new Dice(seed);
            foreach (var continuation in Enum.GetValues<Continuation>())
            {
                TestContext.Current.TestOutputHelper!.WriteLine($"SEED={seed}, {continuation}");
                await Fill($"c{seed}{continuation}".ToLowerInvariant());
                await (kind switch
                {
                    "increment" => CheckIncrement(continuation),
                    "deletion" => CheckDeletion(continuation),
                    "restore" => CheckRestore(continuation),
                    _ => CheckErasure(continuation),
                });
            }
        }
    }

    private async Task CheckIncrement(Continuation continuation)
    {
        var caller = CallerOf(continuation, "_patch", $$"""{{Matches}},"update":{"$inc":{"n":1} }""");
        var isFinished = await BesideWriter(caller, Touch);

        var stored = await ReadAll();
        var increments = stored.Where(each => _roles[each.Key] != Role.Unfit).ToDictionary(each => each.Key, each => (int)each.Value["n"]!);
        Assert.DoesNotContain(increments, each => each.Value > (_roles[each.Key] == Role.Other ? 0 : 1));
        if (isFinished)
        {
            Assert.DoesNotContain(IdsOf(Role.Match), id => increments[id] == 0);
            Assert.Equal((increments.Values.Sum(), IdsOf(Role.Unfit).Count()), (caller.Total("patched"), caller.Total("unfit")));
            await CheckRepeat(caller, continuation, "patched");
        }
    }

    private async Task CheckDeletion(Continuation continuation)
    {
        var caller = CallerOf(continuation, "_delete", Matches);
        var isFinished = await BesideWriter(caller, Touch);

        var stored = await ReadAll();
        Assert.Empty(IdsOf(Role.Other).Except(stored.Keys));
        if (isFinished)
        {
            Assert.Empty(AlwaysMatching.Intersect(stored.Keys));
            Assert.Equal(Documents - stored.Count, caller.Total("deleted"));
            await CheckRepeat(caller, continuation, "deleted");
        }
    }

    /// <summary>The other writer deletes restored documents, so a document that is restored twice exists at the end.</summary>
    private async Task CheckRestore(Continuation continuation)
    {
        var mistake = (await (await _cluster.Leader()).Delete($"/v1/{_c}?all=true")).Is(200);
        var deleted = new HashSet<string>();
        var caller = CallerOf(continuation, "_restore", $$"""{{Matches}},"at":"{{mistake["Replica-At"]}}" """);
        var isFinished = await BesideWriter(caller, async (node, id) =>
        {
            if ((await SendUntilCertain(node, "DELETE", id, body: null)).Status == 204)
            {
                Assert.True(deleted.Add(id), $"{id} was restored twice");
            }
        });

        var stored = await ReadAll();
        Assert.Empty(deleted.Intersect(stored.Keys));
        if (isFinished)
        {
            Assert.Equal(AlwaysMatching.Order(), stored.Keys.Concat(deleted).Order());
            Assert.Equal((AlwaysMatching.Count(), 0), (caller.Total("restored"), caller.Total("skipped")));
            await CheckRepeat(caller, continuation, "restored");
        }
    }

    /// <summary>A finished erasure runs again, so a caller that has lost such a response cannot know all counts.</summary>
    private async Task CheckErasure(Continuation continuation)
    {
        (await (await _cluster.Leader()).Delete($"/v1/{_c}?selected=true")).Is(200);
        var caller = new UnreliableCaller(_cluster, _dice, continuation, $"/v1/{_c}/_erase", Matches) { TakesLimit = false };
        var runs = 0;
        var erased = 0;
        bool isWhole;
        do
        {
            runs++;
            isWhole = await BesideWriter(caller, (node, id) => SendUntilCertain(node, "PATCH", id, """{"$inc":{"touched":1}}"""))
                && caller.Last.Field("unsearched") == "[]";
            erased += caller.Total("erased");
        }
        while (!isWhole);

        var leader = await _cluster.Leader();
        var preview = await leader.Post($"/v1/{_c}/_erase?timeout=60000", $$"""{{{Matches}},"preview":true}""");
        Assert.Equal("[]", preview.Is(200).Field("ids"));
        Assert.NotEmpty((await leader.Get($"/v1/{_c}/{IdsOf(Role.Other).First()}/_versions")).PageItems());
        Assert.InRange(erased, runs > 1 || caller.HasLostBeginning ? 0 : AlwaysMatching.Count(), AlwaysMatching.Count());
    }

    /// <summary>Repeats the whole call with its key, as a program does after a crash. Even a new match must stay as it is.</summary>
    private async Task CheckRepeat(UnreliableCaller caller, Continuation continuation, string count)
    {
        if (continuation == Continuation.ByCursor)
        {
            return;
        }

        (await (await _cluster.Leader()).Put($"/v1/{_c}/new", """{"selected":true,"n":0}""")).Is(201);
        var before = await ReadAll();
        var total = caller.Total(count);

        Assert.True(await caller.Run());

        Assert.Equal(total, caller.Total(count));
        Assert.Equal(before.Select(each => $"{each}"), (await ReadAll()).Select(each => $"{each}"));
    }

    private UnreliableCaller CallerOf(Continuation continuation, string route, string fields) =>
        new(_cluster, _dice, continuation, $"/v1/{_c}/{route}", fields);

    private IEnumerable<string> IdsOf(Role role) => _roles.Where(each => each.Value == role).Select(each => each.Key);

    private async Task Fill(string collection)
    {
        _c = collection;
        Role[] roles = [.. Enumerable.Repeat(Role.Match, 7), Role.Unfit, Role.Flickering, Role.Other];
        _roles = Enumerable.Range(0, Documents).ToDictionary(number => $"d{number:D3}", _ => _dice.Pick(roles));
        var leader = await _cluster.Leader();
        foreach (var documents in _roles.Chunk(20))
        {
            (await leader.Batch(documents.Select(each => ConstraintRequests.PutOf(_c, each.Key, DocumentOf(each.Value))))).Is(200);
        }

        static string DocumentOf(Role role) => new JsonObject
        {
            ["selected"] = role is Role.Match or Role.Unfit,
            ["n"] = role == Role.Unfit ? "none" : (JsonNode)0,
            ["padding"] = new string('x', 200),
        }.ToJsonString();
    }

    private Task Touch(WebNode node, string id) => SendUntilCertain(
        node,
        "PATCH",
        id,
        _roles[id] == Role.Flickering
            ? $$"""{"selected":{{(node.Status.Applied.Index % 2 == 0 ? "true" : "false")}}}"""
            : """{"$inc":{"touched":1}}""");

    private async Task<TestResponse> SendUntilCertain(WebNode node, string method, string id, string? body)
    {
        var key = ("Idempotency-Key", $"{Guid.NewGuid()}");
        TestResponse? response = null;
        await Eventually.Holds(async () =>
        {
            response = await node.Send(method, $"/v1/{_c}/{id}", body is null ? null : WebNode.Content(body), key);
            return response.Status is 200 or 204 or 404;
        });
        return response!;
    }

    /// <summary>Runs the caller while another client writes random documents.</summary>
    private async Task<bool> BesideWriter(UnreliableCaller caller, Func<WebNode, string, Task> write)
    {
        var dice = new Dice(_dice.Below(int.MaxValue));
        string[] ids = [.. _roles.Keys];
        var run = caller.Run();
        while (!run.IsCompleted)
        {
            await write(dice.Pick([.. _cluster.Nodes]), dice.Pick(ids));
        }

        return await run;
    }

    private async Task<Dictionary<string, JsonNode>> ReadAll()
    {
        var page = await (await _cluster.Leader()).Get($"/v1/{_c}?limit=1000&consistency=linearizable");
        Assert.Null(page.Field("next"));
        return page.PageItems()
            .ToDictionary(item => $"{item.GetProperty("id")}", item => JsonNode.Parse($"{item.GetProperty("document")}")!);
    }
}
