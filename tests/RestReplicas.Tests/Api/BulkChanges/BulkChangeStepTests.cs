using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>The steps of bulk changes and of restores: their size, their documents' other writers, and what clients see.</summary>
public sealed class BulkChangeStepTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    private const string Increment = """[{"op":"increment","path":"/views","value":1}]""";

    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory, Tier(Tier.Full)]
    [InlineData("undo")]
    [InlineData("patch")]
    [InlineData("delete")]
    public async Task A_step_releases_at_most_2500_unique_values(string operation)
    {
        (await Node.DefineIndex(_c, """{"paths":["r","n[]"],"unique":true}""")).Is(201);
        await Node.FillWith(_c, 9, i => $$"""{"r":{{i}}}""");
        var filling = (await Node.Merge($"/v1/{_c}?r[gte]=0", N(Numbers(0, 1000)))).Is(200);

        var change = await (operation switch
        {
            "undo" => Node.Undo(_c, filling),
            "patch" => Node.Merge($"/v1/{_c}?r[gte]=0", N("null")),
            _ => Node.Delete($"/v1/{_c}?r[gte]=0"),
        });

        await AssertSteps(filling, documents: 9, most: 2);
        await AssertSteps(change.Is(200), documents: 9, most: 2);
    }

    [Fact]
    public async Task A_step_of_an_undo_is_limited_by_the_size_of_the_documents_that_it_replaces()
    {
        await Node.FillNumbered(_c, 7);
        var mistake = (await Node.Merge($"/v1/{_c}?n[gte]=0", $$"""{"text":"{{new string('x', 400_000)}}"}""")).Is(200);

        await AssertSteps((await Node.Undo(_c, mistake)).Is(200), documents: 7, most: 2);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_step_of_a_restore_counts_the_unique_values_of_expired_rows_that_it_replaces()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.KeepHiddenRows();
        (await node.DefineIndex(_c, UniqueElementsOfN)).Is(201);
        await node.FillWith(_c, 5, _ => "{}");
        var mistake = (await node.Batch(Enumerable.Range(0, 5).Select(i => $$"""
            {"op":"put","collection":"{{_c}}","id":"d{{i:D4}}","expires":"2001-01-01T00:00:00Z","document":{{N(Numbers(i * 1000, 1000))}}}
            """))).Is(200);

        await AssertSteps((await node.Undo(_c, mistake)).Is(200), documents: 5, most: 2, node);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("PATCH")]
    [InlineData("PUT")]
    public async Task A_patch_by_filter_succeeds_while_many_clients_write_one_of_its_documents(string method)
    {
        const string Article = """{"shop":1,"views":0}""";
        await Node.FillWith(_c, 200, _ => Article);
        var hot = $"/v1/{_c}/d0025";
        var writes = 0;
        using var end = new CancellationTokenSource();
        var clients = Task.WhenAll(Enumerable.Range(0, 32).Select(_ => Task.Run(WriteUntilEnd)));
        await Eventually.Holds(() => writes > 100);

        var answers = new List<string>();
        for (var price = 0; price < 5; price++)
        {
            answers.Add((await Node.Merge($"/v1/{_c}?shop=1", $$"""{"price":{{price}}}""")).Text);
        }

        await end.CancelAsync();
        await clients;
        Assert.All(answers, answer => Assert.Equal("""{"patched":200,"unfit":0,"next":null}""", answer));
        Assert.Equal($"{(method == "PATCH" ? writes : 0)}", (await Node.Get(hot)).Field("views"));

        async Task WriteUntilEnd()
        {
            while (!end.IsCancellationRequested)
            {
                (await (method == "PATCH" ? Node.Patch(hot, Increment) : Node.Put(hot, Article))).Is(200);
                Interlocked.Increment(ref writes);
            }
        }
    }

    [Fact]
    public async Task The_outcome_of_a_step_shows_its_documents_and_not_the_stored_progress()
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 3);
        var change = (await Node.Send("PATCH", $"/v1/{_c}?n[gte]=0", WebNode.Content(N(7)), ("Idempotency-Key", _c))).IsIncomplete();

        var step = (await Node.Get($"/v1/_positions/{change["Replica-At"]}")).Is(200).Json.GetProperty("outcome");

        Assert.Equal(("d0000", JsonValueKind.Null), (step.GetProperty("id").GetString(), step.GetProperty("results").ValueKind));
    }

    [Fact]
    public async Task The_position_of_an_emptying_has_no_id_but_that_of_a_deletion_has_one()
    {
        (await Node.Put($"/v1/{_c}/1", "{}")).Is(201);
        (await Node.Put($"/v1/{_c}/2", "{}")).Is(201);
        var deletion = (await Node.Delete($"/v1/{_c}/1")).Is(204);
        var emptying = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);

        Assert.Equal("1", await IdAt(deletion));
        Assert.Null(await IdAt(emptying));

        async Task<string?> IdAt(TestResponse write) =>
            (await Node.Get($"/v1/_positions/{write["Replica-Position"]}")).Json.GetProperty("outcome").GetProperty("id").GetString();
    }

    [Theory]
    [InlineData("DELETE", "?n[gte]=0")]
    [InlineData("DELETE", "?n=-1")]
    [InlineData("DELETE", "?all=true")]
    [InlineData("DELETE", "/d0001/_versions")]
    [InlineData("POST", "/_restore?.at=")]
    public async Task Only_a_repeated_request_is_marked_as_replayed(string method, string path)
    {
        await Node.FillNumbered(_c, 3);
        var deletion = (await Node.Delete($"/v1/{_c}?n=0")).Is(200);
        var url = $"/v1/{_c}{path}{(method == "POST" ? deletion["Replica-At"] : "")}";

        var first = await Node.Send(method, url, ("Idempotency-Key", _c));
        var second = await Node.Send(method, url, ("Idempotency-Key", _c));

        Assert.InRange(first.Status, 200, 204);
        Assert.Equal((null, "true", first.Text), (first["Idempotency-Replayed"], second["Idempotency-Replayed"], second.Text));
    }

    /// <summary>Reads the entries of a request from the feed.</summary>
    private async Task AssertSteps(TestResponse change, int documents, int most, WebNode? node = null)
    {
        var (first, until) = (IndexOf(change["Replica-At"]), IndexOf(change["Replica-Until"]));
        var since = $"{change["Replica-At"]!.Split('.')[0]}.{first - 1}";
        var events = (await (node ?? Node).Get($"/v1/{_c}/_changes?since={since}&limit=1000")).Is(200).Json.GetProperty("events");
        var sizes = events.EnumerateArray()
            .Where(step => IndexOf(step.GetProperty("position").GetString()) < until)
            .Select(step => step.GetProperty("changes").GetArrayLength())
            .ToList();
        Assert.Equal(documents, sizes.Sum());
        Assert.InRange(sizes.Max(), 1, most);

        static long IndexOf(string? position) => long.Parse(position!.Split('.')[1], CultureInfo.InvariantCulture);
    }
}
