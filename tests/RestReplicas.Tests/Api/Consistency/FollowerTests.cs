using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Limits;
using RestReplicas.Documents;
using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Api.Http;

namespace RestReplicas.Tests.Api.Consistency;

[Collection(WebClusters.Name)]
public sealed class FollowerTests(WebClusterFixture fixture) : IClassFixture<WebClusterFixture>, IAsyncLifetime
{
    private WebNode _leader = null!, _follower = null!;

    private WebCluster Cluster => fixture.Cluster;

    public async ValueTask InitializeAsync() => (_leader, _follower) = (await Cluster.Leader(), await Cluster.Follower());

    public ValueTask DisposeAsync() => default;

    [Fact]
    public async Task A_follower_redirects_a_write_to_the_leader_with_the_same_path_and_query()
    {
        foreach (var answer in new[]
        {
            await WhileItHearsItsLeader(307, () => _follower.Put("/v1/redirects/a~b?acks=all&timeout=50000", "{}")),
            await WhileItHearsItsLeader(307, () => _follower.Send("DELETE", "/v1/redirects/a~b?acks=all&timeout=50000")),
        })
        {
            Assert.Equal(_leader.Url + "/v1/redirects/a~b?acks=all&timeout=50000", answer["Location"]);
            Assert.Equal("no-store", answer["Cache-Control"]);
            Assert.Equal((_follower.Name, "follower", _leader.Url), (answer["Replica-Node"], answer["Replica-Role"], answer["Replica-Leader"]));
            Assert.Null(answer["Replica-Position"]);
            Assert.Contains(answer["Location"]!, answer.Text, StringComparison.Ordinal); // for people whose client does not follow
            Assert.Equal($"{answer.Text.Length}", answer["Content-Length"]);
        }

        Assert.Equal(_leader.Url + "/v1/redirects", (await _follower.Post("/v1/redirects", "{}")).Is(307)["Location"]);
    }

    [Theory]
    [InlineData("/v1/missing/x")]
    [InlineData("/v1/missing/x?consistency=local")]
    [InlineData("/v1/missing/_schema")]
    [InlineData("/v1/missing/_indexes/x")]
    public async Task Only_a_follower_adds_to_a_404_that_it_may_be_behind(string path)
    {
        var atLeader = (await _leader.Get(path)).IsProblem(404, "not-found");
        var atFollower = (await _follower.Get(path)).IsProblem(404, "not-found");

        Assert.DoesNotContain("behind", atLeader.Text, StringComparison.Ordinal);
        Assert.Equal(
            $"{atLeader.Json.GetProperty("detail")} This node is not the leader, so it may be behind. "
            + "To be sure, read with consistency=linearizable, or pass the Replica-Position of your write as minPosition.",
            atFollower.Json.GetProperty("detail").GetString());

        // A problem omits the leader while heartbeats are overdue, as on a busy machine.
        await Eventually.Holds(async () =>
            (await _follower.Get(path))["Content-Length"] == (await _follower.Send("HEAD", path)).Is(404)["Content-Length"]);
    }

    [Theory]
    [InlineData("consistency=linearizable")]
    [InlineData("minPosition={position}")]
    [InlineData(".at={position}")]
    public async Task A_404_of_a_read_that_is_confirmed_or_has_a_position_does_not_say_that_the_follower_may_be_behind(string query)
    {
        var position = (await _leader.Post("/v1/missing", "{}")).Is(201)["Replica-Position"];
        await _follower.CatchesUpWith(_leader);

        var answer = await _follower.Get($"/v1/missing/x?{query.Replace("{position}", position, StringComparison.Ordinal)}");

        Assert.DoesNotContain("behind", answer.IsProblem(404, "not-found").Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_lost_in_a_leader_change_is_redirected_to_the_new_leader()
    {
        var context = new DefaultHttpContext { Request = { Path = "/v1/lost/x", QueryString = new("?acks=all") } };

        await _follower.Services.GetRequiredService<WriteCoordinator>().Execute(context, new LostWrite());

        Assert.Equal((307, _leader.Url + "/v1/lost/x?acks=all"), (context.Response.StatusCode, context.Response.Headers.Location.ToString()));
    }

    [Fact]
    public async Task A_client_that_follows_redirects_can_write_through_a_follower()
    {
        using var http = new HttpClient();

        using var put = await http.PutAsync(new Uri(_follower.Url + "/v1/followed/x"), WebNode.Json("{\"n\":1.0}"u8.ToArray()), Cancelled);
        Assert.Equal(201, (int)put.StatusCode);
        var position = put.Headers.GetValues("Replica-Position").Single();

        foreach (var node in Cluster.Nodes)
        {
            await HasApplied(node, position);
            Assert.Equal("{\"n\":1.0}", (await node.Get($"/v1/followed/x?minPosition={position}")).Is(200).Text);
        }
    }

    [Fact]
    public async Task A_forwarded_response_without_a_body_keeps_the_connection_open()
    {
        var url = new Uri(_follower.Url + "/v1/forwarded/brief");
        var connections = 0;
        using var http = new HttpClient(new SocketsHttpHandler
        {
            PlaintextStreamFilter = (context, _) =>
            {
                connections++;
                return new(context.PlaintextStream);
            },
        });
        http.DefaultRequestHeaders.Authorization = new("Bearer", "x"); // so it is not redirected
        for (var round = 0; round < 5; round++)
        {
            using var put = await http.PutAsync(url, WebNode.Json("{}"u8.ToArray()), Cancelled);
            using var deleted = await http.DeleteAsync(url, Cancelled);
            Assert.Equal((201, 204), ((int)put.StatusCode, (int)deleted.StatusCode));
        }

        Assert.Equal(1, connections);
    }

    [Fact]
    public async Task A_follower_answers_an_invalid_document_with_400_instead_of_redirecting() =>
        (await _follower.Put("/v1/redirects/x", "[")).IsProblem(400, "invalid-document");

    [Fact]
    public async Task A_follower_serves_reads_locally_and_reports_its_staleness()
    {
        var position = (await _leader.Put("/v1/local/x", "{}")).Is(201)["Replica-Position"]!;
        await HasApplied(_follower, position);

        var answer = await WhileItHearsItsLeader(200, () => _follower.Get($"/v1/local/x?minPosition={position}&maxStaleness=20000"));

        Assert.Equal((_follower.Name, "follower", _leader.Url), (answer["Replica-Node"], answer["Replica-Role"], answer["Replica-Leader"]));
        Assert.Equal($"\"{position}\"", answer["ETag"]);
        Assert.InRange(double.Parse(answer["Replica-Staleness"]!, CultureInfo.InvariantCulture), 0.0, 20.0);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_linearizable_read_on_a_follower_sees_the_preceding_write()
    {
        for (var i = 0; i < 20; i++)
        {
            await _leader.Put("/v1/linear/x", $"{{\"n\":{i}}}");
            var answer = (await _follower.Get("/v1/linear/x?consistency=linearizable")).Is(200);
            Assert.Equal(($"{{\"n\":{i}}}", "0.000", "0"), (answer.Text, answer["Replica-Staleness"], answer["Age"]));
        }
    }

    [Fact]
    public async Task A_follower_redirects_a_read_that_requests_leader_consistency_to_the_leader()
    {
        await _leader.Put("/v1/reads/x", "{}");

        Assert.Equal(_leader.Url + "/v1/reads/x?consistency=leader", (await _follower.Get("/v1/reads/x?consistency=leader")).Is(307)["Location"]);
        (await _leader.Get("/v1/reads/x?consistency=leader")).Is(200);

        (await _follower.Get("/v1/reads/x?consistency=leader&maxStaleness=0")).Is(307);
        (await _follower.Get("/v1/reads/x?consistency=leader", ("Cache-Control", "only-if-cached"))).IsProblem(504, "too-stale");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_follower_serves_a_read_with_maxStaleness_0_after_confirming_with_the_leader()
    {
        for (var i = 0; i < 20; i++)
        {
            await _leader.Put("/v1/bounded/x", $"{{\"n\":{i}}}");
            var answer = (await Here(_follower, "/v1/bounded/x?maxStaleness=0")).Is(200);
            Assert.Equal(($"{{\"n\":{i}}}", "0.000", "follower"), (answer.Text, answer["Replica-Staleness"], answer["Replica-Role"]));
        }

        Assert.Equal("0.000", (await _leader.Get("/v1/bounded/x?maxStaleness=0")).Is(200)["Replica-Staleness"]);
        Assert.Equal("0.000", (await Here(_follower, "/v1/bounded/x", ("Cache-Control", "max-age=0"))).Is(200)["Replica-Staleness"]);
        (await _follower.Get("/v1/bounded/x", ("Cache-Control", "max-age=0, only-if-cached"))).IsProblem(504, "too-stale");
    }

    [Fact]
    public async Task A_follower_asks_the_leader_before_it_serves_a_read_whose_minPosition_it_has_not_reached()
    {
        var reads = 0;
        var isConfirmed = false;
        await Eventually.Holds(async () =>
        {
            var document = $"{{\"n\":{reads++}}}";
            var position = (await _leader.Put("/v1/own/x", document))["Replica-Position"];
            var answer = (await Here(_follower, $"/v1/own/x?minPosition={position}")).Is(200);
            Assert.Equal((document, "follower"), (answer.Text, answer["Replica-Role"]));
            isConfirmed |= answer["Replica-Staleness"] == "0.000"; // only the leader's word makes it that
            return isConfirmed && reads >= 20;
        });
    }

    [Fact]
    public async Task A_log_position_not_yet_reached_is_redirected_to_the_leader_and_reported_as_unknown_or_as_lost_if_its_term_is_over()
    {
        var term = _leader.Node.Status.View.Term.Value;
        var future = new Position(new(term), 1_000_000);
        var never = new Position(new(term - 1), 1_000_000);

        (await _follower.Get($"/v1/reads/x?minPosition={future}")).Is(307);
        (await _leader.Get($"/v1/reads/x?minPosition={future}&timeout=300")).IsProblem(504, "too-stale");
        if (never.Term.Value > 0)
        {
            (await _leader.Get($"/v1/reads/x?minPosition={never}")).IsProblem(409, "write-lost");
            Assert.Equal("lost", (await _leader.Get($"/v1/_positions/{never}")).Field("state"));
        }

        (await _follower.Get($"/v1/_positions/{future}")).Is(307);
        Assert.Equal("unknown", (await _leader.Get($"/v1/_positions/{future}")).Field("state"));
        Assert.Equal("unknown", (await _follower.Get($"/v1/_positions/{future}", ("Cache-Control", "only-if-cached"))).Field("state"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("&consistency=linearizable")]
    [InlineData("&maxStaleness=0")]
    [InlineData("&maxStaleness=20000")]
    public async Task A_read_whose_minPosition_was_rolled_back_gets_409_write_lost_at_every_consistency_level(string level)
    {
        foreach (var node in Cluster.Nodes)
        {
            foreach (var path in new[] { "/v1", "/v1/reads", "/v1/reads?sort=n", "/v1/reads/x", "/v1/reads/_indexes" })
            {
                var url = $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}minPosition=9999.1&timeout=50000{level}";
                (await Here(node, url)).IsProblem(409, "write-lost");
            }
        }
    }

    [Fact]
    public async Task A_request_with_credentials_is_forwarded_because_a_redirect_would_lose_them()
    {
        var credentials = ("Authorization", "Bearer of-a-client");

        var put = (await _follower.Put("/v1/forwarded/x", "{\"n\":1.0}", credentials, ("Prefer", "return=representation"))).Is(201);
        Assert.Equal(("{\"n\":1.0}", _leader.Name, "leader", $"1.1 {_follower.Name}"), (put.Text, put["Replica-Node"], put["Replica-Role"], put["Via"]));
        Assert.Equal($"\"{put["Replica-Position"]}\"", put["ETag"]);
        Assert.Equal("/v1/forwarded/x", put["Location"]);
        (await _follower.Put("/v1/forwarded/x", "{}", credentials, ("If-None-Match", "*"))).IsProblem(412, "precondition-failed");

        var get = (await _follower.Get("/v1/forwarded/x?consistency=leader", credentials)).Is(200);
        Assert.Equal(("{\"n\":1.0}", _leader.Name), (get.Text, get["Replica-Node"]));
        Assert.Equal(_follower.Name, (await _follower.Get("/v1/forwarded/x", credentials))["Replica-Node"]);
        var head = (await _follower.Send("HEAD", "/v1/forwarded/x?consistency=leader", credentials)).Is(200);
        Assert.Equal(("9", 0), (head["Content-Length"], head.Bytes.Length));
        (await _follower.Send("DELETE", "/v1/forwarded/x", credentials)).Is(204);
        (await _follower.Send("DELETE", "/v1/forwarded/x", credentials)).IsProblem(404, "not-found");

        var key = ("Idempotency-Key", "forwarded");
        var first = (await _follower.Post("/v1/forwarded", "{}", credentials, key)).Is(201);
        var again = (await _leader.Post("/v1/forwarded", "{}", credentials, key)).Is(201);
        Assert.Equal((first.Text, "true"), (again.Text, again["Idempotency-Replayed"]));
    }

    [Fact]
    public async Task Compressed_request_and_response_bodies_pass_through_a_forwarding_follower()
    {
        var credentials = ("Authorization", "Bearer of-a-client");
        var json = $$"""{"x":"{{new string('x', 5000)}}"}""";

        (await _follower.Send("PUT", "/v1/forwarded/coded", CompressionTests.Coded(ContentEncoding.Gzip, json), credentials)).Is(201);
        var get = (await _follower.Get("/v1/forwarded/coded?consistency=leader", credentials, ("Accept-Encoding", "gzip"))).Is(200);

        Assert.Equal(("gzip", json), (get["Content-Encoding"], CompressionTests.Decoded(get)));
        Assert.EndsWith("-gzip\"", get["ETag"]!, StringComparison.Ordinal);
    }

    /// <summary>What a node takes from a client, it passes on: Kestrel reads headers as UTF-8.</summary>
    [Theory]
    [InlineData("X-User", "Jürgen Ødegård 東京")]
    [InlineData("X-Control", "a\u0001b\u007fc")]
    [InlineData("X-Tab", "a\tb")]
    [InlineData("Content-Language", "dæ")]
    public async Task A_header_with_non_ASCII_or_control_characters_is_forwarded_or_gets_400_naming_it(string name, string value)
    {
        using var client = await _follower.Connect(
            $"PUT /v1/forwarded/header HTTP/1.1\r\nHost: x\r\nAuthorization: x\r\n{name}: {value}\r\n"
            + "Content-Type: application/json\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}");
        using var reader = new StreamReader(client.GetStream());
        var answer = await reader.ReadToEndAsync(Cancelled);

        Assert.Matches("^HTTP/1.1 (200|201|400) ", answer);
        Assert.True(!answer.StartsWith("HTTP/1.1 400", StringComparison.Ordinal) || answer.Contains(name, StringComparison.Ordinal), answer);
    }

    [Fact]
    public async Task A_follower_answers_an_already_forwarded_write_with_503_instead_of_forwarding_it_again()
    {
        (await _follower.Put("/v1/forwarded/x", "{}", ("Replica-Forwarded-By", "n9"), ("Authorization", "x"))).IsProblem(503, "no-leader");
        (await _follower.Put("/v1/forwarded/x", "{}", ("Replica-Forwarded-By", "n9"))).IsProblem(503, "no-leader");
    }

    [Fact, Tier(Tier.Full)]
    public async Task Every_node_reports_the_leader_the_voters_and_the_quorum_of_the_cluster()
    {
        foreach (var node in Cluster.Nodes)
        {
            var cluster = await ReachableClusterStatus.Of(node);
            Assert.Equal([node.Name, _leader.Name, _leader.Url], ((string[])["node", "leader", "leaderUrl"]).Select(name => cluster.GetProperty(name).GetString()));
            Assert.Equal((3, true, 1), (cluster.GetProperty("voters").GetInt32(), cluster.GetProperty("quorum").GetBoolean(), cluster.GetProperty("tolerates").GetInt32()));
            var nodes = cluster.GetProperty("nodes").EnumerateArray().ToList();
            Assert.Equal(["n1", "n2", "n3"], nodes.Select(n => n.GetProperty("name").GetString()));
            Assert.All(nodes, n => Assert.True(n.GetProperty("reachable").GetBoolean() && n.GetProperty("voter").GetBoolean()));
            Assert.Single(nodes, n => n.GetProperty("role").GetString() == "leader");
            Assert.Equal(3, nodes.Select(n => n.GetProperty("disk").GetString()).Distinct().Count());
            Assert.All(nodes, n => Assert.InRange(n.GetProperty("lagMs").GetDouble(), 0, 20_000));
        }
    }

    [Fact]
    public async Task The_leader_and_follower_health_checks_return_200_only_on_nodes_with_that_role()
    {
        foreach (var node in Cluster.Nodes)
        {
            foreach (var method in new[] { "GET", "HEAD", "OPTIONS" })
            {
                (await node.Send(method, "/health/live")).Is(200);
                (await node.Send(method, "/health/ready")).Is(200);
                (await node.Send(method, "/health/leader")).Is(node == _leader ? 200 : 503);
                (await node.Send(method, "/health/follower?maxStaleness=20000")).Is(node == _leader ? 503 : 200);
            }

            (await node.Get("/health/follower?maxStaleness=0")).Is(503);
        }
    }

    /// <summary>A follower names no leader while heartbeats are overdue. Its answers have that status all the same.</summary>
    private static Task<TestResponse> WhileItHearsItsLeader(int status, Func<Task<TestResponse>> ask) => Eventually.NotNull(
        async () => (await ask()).Is(status) is var answer && answer["Replica-Leader"] is not null ? answer : null,
        () => "the follower names its leader");

    /// <summary>The node's own answer. While the machine is so busy that it hears nothing within Reads:CatchUp, it sends its readers on.</summary>
    private static async Task<TestResponse> Here(WebNode node, string path, params (string Name, string Value)[] headers)
    {
        TestResponse? answer = null;
        await Eventually.Holds(async () => (answer = await node.Get(path, headers)).Status != 307);
        return answer!;
    }

    /// <summary>A node that is behind for longer than Reads:CatchUp, because the machine is busy, sends its readers on.</summary>
    private static async Task HasApplied(WebNode node, string position) =>
        await node.Until(status => Position.TryParse(position, out var written) && status.Applied >= written);

    /// <summary>Its node led when it came, and was replaced before anybody else had it.</summary>
    private sealed record LostWrite() : WriteRequest(new WriteConditions(Acks.Majority, TimeSpan.FromSeconds(20)))
    {
        public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
            ValueTask.FromResult<WriteResult>(new WriteResult.Lost(new(new(1), 1)));

        public override WriteResponse Answer(WriteResponse result) => throw new InvalidOperationException("it was not done");
    }
}
