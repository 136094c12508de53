using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>
/// Requests that do not ask for parts get random, tiny limits of time and memory. Each success must be the model's whole answer, and an
/// unfinished change must be completed by retries with its key, with each document changed once.
/// </summary>
[Tier(Tier.Full)]
public sealed class WholeAnswerProperties : FolderTest
{
    private const int Documents = 1200;
    private const int Kinds = 3;

    /// <summary>Together, the tags of all documents need more memory than an aggregation has of its own.</summary>
    private const int Tags = 20;

    private const int MaxAttempts = 500;

    private static readonly string Padding = new('x', 8_000);

    private readonly SortedDictionary<string, Thing> _things = new(StringComparer.Ordinal);
    private readonly HashSet<string> _answered = [];
    private readonly HashSet<string> _refused = [];
    private WebNode _node = null!;
    private Dice _dice = null!;
    private string _seed = "";
    private int _keys;

    [Fact]
    public async Task A_success_is_the_whole_answer()
    {
        Func<Task>[] checks = [Search, NumberedPage, Count, Totals, ManyGroups, Validation, Patch, DeleteAndRestore, DeleteAndErase];
        foreach (var seed in Dice.Seeds(2))
        {
            await using var node = await WebNode.StartAlone(
                Path.Combine(Folder, $"{seed}"), ("Reads:GroupBytes", "1"), ("Storage:MaxPageBytes", "300000"));
            _node = node;
            _dice = new Dice(seed);
            _seed = $"SEED={seed}";
            await Store(Enumerable.Range(0, Documents).Select(number => new Thing(number, _dice.Below(Kinds), Count: 0)));
            for (var round = 0; round < 12; round++)
            {
                foreach (var check in checks)
                {
                    await check();
                }
            }
        }

        Assert.Equal(_answered.Order(), _refused.Order());
    }

    private static string IdsOf(IEnumerable<Thing> things) => string.Join(' ', things.Select(thing => thing.Number));

    private List<Thing> OfKind(int kind) => [.. _things.Values.Where(thing => thing.Kind == kind)];

    private Task Search()
    {
        var first = _dice.Below(Documents);
        var expected = IdsOf(_things.Values.Where(thing => thing.Number >= first).Take(3));
        return Read("search", $"things?n[gte]={first}&limit=3", page => Assert.Equal(expected, page.IdNumbers()));
    }

    private Task NumberedPage()
    {
        var kind = _dice.Below(Kinds);
        var offset = _dice.Pick(0, 50, 350);
        var limit = _dice.Pick(20, 50); // 50 documents are more than a page's bytes
        var expected = IdsOf(OfKind(kind).Skip(offset).Take(limit));
        return Read("numbered page", $"things?k={kind}&limit={limit}&.offset={offset}", page => Assert.Equal(expected, page.IdNumbers()));
    }

    private Task Count()
    {
        var kind = _dice.Below(Kinds);
        var expected = (OfKind(kind).Count, true);
        return Read("count", $"things?k={kind}&limit=1", page => Assert.Equal(expected, page.CountOfMatches()), QuerySteps.ExactCount);
    }

    private Task Totals() => Read("totals", "things/_summary?group=k&sum=n", page =>
    {
        var expected = Enumerable.Range(0, Kinds).Select(kind => OfKind(kind).Sum(thing => thing.Number));
        Assert.Equal(expected, page.PageItems().Select(group => group.GetProperty("sum").GetProperty("n").GetInt32()));
        Assert.Null(page.Field("next"));
    });

    private Task ManyGroups()
    {
        var count = _dice.Pick(10, Documents);
        return Read("groups", $"things/_summary?group=tags[]&n[lt]={count}", page => Assert.Equal(count * Tags, page.PageItems().Count));
    }

    private async Task Validation()
    {
        var response = await _node.Post($"/v1/things/_validate?{DrawLimits()}", """{"schema":{"properties":{"k":{"minimum":1}}}}""");
        var expected = $"{Documents} {OfKind(0).Count}";
        Judge("validation", response, page => Assert.Equal(expected, $"{page.Field("checked")} {page.Field("invalid")}"));
    }

    private async Task Patch()
    {
        var kind = _dice.Below(Kinds);
        var matches = OfKind(kind);

        var done = await Change("patch", "PATCH", $"things?k={kind}&", """{"$inc":{"count":1}}""");

        Assert.Equal($$"""{"patched":{{matches.Count}},"unfit":0,"next":null}""", done.Text);
        matches.ForEach(thing => _things[thing.Id] = thing with { Count = thing.Count + 1 });
        await CompareAll();
    }

    private async Task DeleteAndRestore()
    {
        var first = _dice.Pick(0, Documents - 5);
        var deleted = _things.Values.Where(thing => thing.Number >= first && thing.Kind == 1).ToList();
        var deletion = await Change("deletion", "DELETE", $"things?k=1&n[gte]={first}&");
        Assert.Equal($$"""{"deleted":{{deleted.Count}},"next":null}""", deletion.Counts);
        if (deleted is [])
        {
            return;
        }

        var at = $".at={deletion["Replica-At"]}";
        await Read("collections", $"?{at}", page => Assert.Contains($"\"count\":{Documents}}}", page.Text, StringComparison.Ordinal));
        var preview = await _node.Send("POST", $"/v1/things/_restore?{at}&preview=true&limit=1&{DrawLimits()}");
        Judge("preview", preview, page => Assert.Equal(IdsOf(deleted.Take(1)), page.IdNumbers()));

        var scope = _dice.Pick(at, $".request={deletion["Replica-Request"]}");
        Assert.Equal($"{deleted.Count}", (await Change("restore", "POST", $"things/_restore?{scope}&")).Field("restored"));
        await CompareAll();
    }

    private async Task DeleteAndErase()
    {
        var kind = _dice.Below(Kinds);
        var deleted = OfKind(kind);
        await Change("deletion", "DELETE", $"things?k={kind}&");
        var filter = $$$"""{"where":{"k":{{{kind}}}}""";

        await Change("erasure", "POST", "things/_erase?", $"{filter}}}");

        var left = (await _node.PostQuery("things/_erase", $$"""{{filter}},"preview":true}""")).Is(200);
        Assert.Equal("[]", left.Field("ids"));
        await Store(deleted);
    }

    private async Task Read(string route, string target, Action<TestResponse> check, params (string Name, string Value)[] headers) =>
        Judge(route, await _node.Get($"/v1/{target}&{DrawLimits()}", headers), check);

    private void Judge(string route, TestResponse response, Action<TestResponse> check)
    {
        LiftLimits();
        if (response.Status == 200)
        {
            _answered.Add(route);
            check(response);
        }
        else if (response.Status is not (429 or 503 or 504)) // the timeout has ended before the query began
        {
            _refused.Add(route);
            response.IsProblem(422, "needs-index");
        }
    }

    /// <summary>Repeats a change with one key until it succeeds.</summary>
    /// <param name="target">It ends where a parameter may follow.</param>
    private async Task<TestResponse> Change(string route, string method, string target, string? json = null)
    {
        var key = ("Idempotency-Key", $"key-{++_keys}");
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var response = await _node.Send(method, $"/v1/{target}{DrawLimits()}", json is null ? null : WebNode.Content(json), key);
            LiftLimits();
            if (response.Status == 200)
            {
                _answered.Add(route);
                Assert.Null(response.Field("next"));
                return response;
            }

            Assert.True(response.Status is 429 or 504, $"{_seed}: {response.Text}");
            if (response.Field("type") == "unfinished")
            {
                _refused.Add(route);
                Assert.NotNull(response.IsProblem(504, "unfinished", "unknown").Field("next"));
            }
        }

        throw new InvalidOperationException($"{_seed}: {method} {target} is not finished after {MaxAttempts} attempts.");
    }

    /// <summary>Sets the node's limits for the next request, and returns its timeout.</summary>
    private string DrawLimits()
    {
        _node.StopQueriesAfter(_dice.Pick<int?>(null, null, null, 100, 700));
        _node.Services.GetRequiredService<DocumentOptions>().MaxPatchWork = _dice.Pick(1 << 20, 64 << 20);
        return $"timeout={_dice.Pick(2, 4, 10, 30, 100, 60_000, 60_000)}";
    }

    private void LiftLimits() => _node.StopQueriesAfter(null);

    private async Task Store(IEnumerable<Thing> things)
    {
        using var collection = new SampleCollection(_node.Url, "things");
        foreach (var batch in things.Chunk(200))
        {
            await collection.Write(batch.Select(thing => SampleDocument.Parse(thing.Id, thing.Json)));
            Array.ForEach(batch, thing => _things[thing.Id] = thing);
        }
    }

    private async Task CompareAll()
    {
        const string All = "things?fields=count&limit=1000";
        var stored = await _node.ReadToLastPage(All, await _node.GetQuery(All));
        Assert.Equal(
            _things.Values.Select(thing => $"{thing.Id} {thing.Count}"),
            stored.Select(item => $"{item.GetProperty("id")} {item.GetProperty("document").GetProperty("count")}"));
    }

    private sealed record Thing(int Number, int Kind, int Count)
    {
        public string Id => $"{Number:D5}";

        public string Json => JsonSerializer.Serialize(
            new { padding = Padding, n = Number, k = Kind, count = Count, tags = Enumerable.Range(Number * Tags, Tags) });
    }
}
