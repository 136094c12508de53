using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>Whom the store asks, what it repeats, and what its exceptions say.</summary>
public sealed class SendingTests
{
    private static readonly Counter One = new("one", 1);

    [Fact]
    public Task A_linearizable_read_follows_the_redirect_and_later_writes_go_directly_to_the_leader() => Play(
        [
            "linearizable: n1?consistency=linearizable → n9, n9?consistency=linearizable → 200 1.1",
            "get: n1?minPosition=1.1 → 200 1.1",
            "put: n9 → 200 1.2",
            "local: n1?consistency=local → 200 1.1",
            "put: n9 → 200 1.3",
        ]);

    [Fact]
    public async Task A_read_just_after_a_write_is_sent_to_the_leader()
    {
        var nodes = new ScriptedNodes(got => got is { Node: "n1", Method: "PUT" } ? Redirect($"http://n9{got.Target}") : Written());
        var counters = nodes.Counters();
        await Eventually.Holds(async () => // soon enough, however busy the machine is
            await counters.PutAsync("a", One, cancellationToken: Cancelled) is not null
                && await counters.GetAsync("a", cancellationToken: Cancelled) is not null && nodes.Received[^1].Node == "n9");
    }

    [Fact, Tier(Tier.Full)]
    public Task The_client_fails_over_to_discovered_nodes_when_its_only_configured_node_dies() =>
        Play(["put: n1 → 200", "put: n1 → reset, n2 → 200", "put: n2 → reset, n1 → 200"]);

    [Fact]
    public async Task The_client_refreshes_its_node_list_when_the_leader_changes()
    {
        var (leader, named) = ("n1", new List<string> { "http://n1" });
        var nodes = new ScriptedNodes(got => got.Node == leader ? Written() : leader == "n2" ? Redirect($"http://n2{got.Target}") : throw new HttpRequestException("reset")) { AdvertisedNodes = named };
        var counters = nodes.Counters();
        await counters.PutAsync("a", One, cancellationToken: Cancelled);
        named.AddRange(["http://n2", "http://n3"]);
        foreach (var next in (string[])["n2", "n3"]) // the others are dead when n3 leads
        {
            leader = next;
            await counters.PutAsync("a", One, cancellationToken: Cancelled);
            Assert.Equal(leader, nodes.Received[^1].Node);
        }
    }

    [Fact]
    public Task A_write_with_an_uncertain_outcome_is_retried_with_the_same_idempotency_key() =>
        Play(["put: n1 → reset, n1 → 503, n1 → 504, n1 → 502, n1 → 200"]);

    [Fact]
    public async Task A_request_answered_with_500_is_tried_three_times_and_traced_as_one_Activity()
    {
        var activities = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "RestReplicas.Client",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = activities.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        var nodes = new ScriptedNodes(_ => Refusal(HttpStatusCode.InternalServerError, "internal-error"));

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => nodes.Store(timeout: TimeSpan.MaxValue).Collection<Counter>("activities").GetAsync("a", cancellationToken: Cancelled));

        var activity = Assert.Single(activities, activity => activity.DisplayName == "GET /v1/activities");
        string[] tags = ["http.request.method", "url.path", "error.type"];
        Assert.Equal(["GET", "/v1/activities/a", "RestReplicas.Client.ReplicaStoreException"], tags.Select(activity.GetTagItem));
        Assert.Equal((ActivityStatusCode.Error, error.Message), (activity.Status, activity.StatusDescription));
        Assert.Equal((3, "GET /v1/activities/a failed: http://n1 answers 500 internal-error: No."), (nodes.Received.Count, error.Message));
    }

    [Fact]
    public async Task The_client_tries_another_node_when_a_node_exceeds_NodeTimeout()
    {
        string? silent = null;
        var nodes = new ScriptedNodes(got => got.Node == (silent ??= got.Node) ? NeverRespond() : Task.FromResult(Written()));

        await Counters(nodes.Store("http://n1, http://n2/,http://n3,", nodeTimeout: TimeSpan.FromMilliseconds(50))).PutAsync("a", One, cancellationToken: Cancelled);

        Assert.NotEqual(silent, nodes.Received[^1].Node); // not always the second: on a busy machine that one, too, may seem to be silent
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_node_timeout_grows_on_retry_so_that_a_slow_node_can_respond()
    {
        var nodes = new ScriptedNodes(got => Task.Delay(100, Cancelled).ContinueWith(_ => Written(), TaskScheduler.Default));
        var counters = Counters(nodes.Store(nodeTimeout: TimeSpan.FromMilliseconds(20)));

        Assert.Equal("1.2", (await counters.PutAsync("a", One, cancellationToken: Cancelled)).Version);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_write_that_times_out_while_waiting_for_Retry_After_reports_an_unknown_outcome()
    {
        var nodes = new ScriptedNodes(got => got.Number == 1 ? Refusal(HttpStatusCode.GatewayTimeout, "outcome-unknown", "unknown")
            : new HttpResponseMessage(HttpStatusCode.TooManyRequests) { Content = new StringContent("""{"outcome":"none"}"""), Headers = { RetryAfter = new(TimeSpan.FromHours(1)) } });

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(
            () => Counters(nodes.Store(timeout: TimeSpan.FromSeconds(4)))
                .PutAsync("a", One, idempotencyKey: "mine", cancellationToken: Cancelled));

        Assert.Equal((WriteOutcome.Unknown, "mine", null, "1.9"), (error.Outcome, error.IdempotencyKey, error.StatusCode, error.Position));
        Assert.InRange(nodes.Received.Count, 1, 3); // and a last time when its own is over
    }

    [Fact]
    public async Task A_cancelled_write_throws_OperationCanceledException_with_its_outcome_in_the_inner_exception()
    {
        using var time = new CancellationTokenSource();
        var nodes = new ScriptedNodes(async got =>
        {
            await time.CancelAsync();
            return await NeverRespond();
        });

        var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Counters(nodes.Store()).PutAsync("a", One, cancellationToken: time.Token));

        Assert.Equal(time.Token, error.CancellationToken);
        Assert.Equal((WriteOutcome.Unknown, error.Message), (Assert.IsType<ReplicaStoreException>(error.InnerException).Outcome, error.InnerException.Message));
    }

    [Theory]
    [InlineData(HttpStatusCode.GatewayTimeout, "unknown", null, true)] // it says what happened to the second attempt
    [InlineData(HttpStatusCode.GatewayTimeout, "unknown", "1.3", false)] // it is in the log, and so answers for both
    [InlineData(HttpStatusCode.GatewayTimeout, "none", null, false)]
    [InlineData(HttpStatusCode.BadGateway, null, null, true)]
    [InlineData(HttpStatusCode.ServiceUnavailable, null, null, false)]
    public async Task An_unknown_write_outcome_becomes_NotApplied_after_a_412_on_retry_only_if_the_response_has_a_log_position(
        HttpStatusCode first, string? outcome, string? position, bool isInDoubt)
    {
        var nodes = new ScriptedNodes(got => got.Number % 2 == 1 ? Refusal(first, "first", outcome) : Refusal(HttpStatusCode.PreconditionFailed, "precondition-failed", "none", position));
        var counters = Counters(nodes.Store());

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.PutAsync("a", One, "1.1", "mine", Cancelled));
        var read = await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.GetAsync("a", cancellationToken: Cancelled));

        Assert.Equal((isInDoubt ? WriteOutcome.Unknown : WriteOutcome.NotApplied, isInDoubt), (error.Outcome, error.Message != "No."));
        Assert.Equal((HttpStatusCode.PreconditionFailed, "precondition-failed", "1.2", 3, position, "mine"), (error.StatusCode, error.Problem, error.CurrentVersion, error.Operation, error.Position, error.IdempotencyKey));
        Assert.Equal((WriteOutcome.NotApplied, "No."), (read.Outcome, read.Message)); // which changes nothing
    }

    [Fact]
    public Task The_client_repeats_a_read_with_minPosition_if_the_response_is_older_than_an_earlier_response() => Play(
        [
            "get: n1 → 200 2.10",
            "get: n1 → 200 2.9, n1?minPosition=2.10 → 200", // the node was restarted, and is behind
            "local: n1?consistency=local → 200 2.8",
            "get: n1?minPosition=2.10 → 409, n1 → 200 1.5", // the cluster was restored from an older state
            "get: n1 → 200 3.1",
        ]);

    [Fact]
    public Task Behind_a_load_balancer_the_client_tracks_the_last_seen_log_position_separately_for_each_cluster() => Play(
        [
            "get: n1 → 200 9.1", // before there was a second one
            "get: n1 → 200 2.9 two",
            "get: n1 → 200 7.1 one",
            "get: n1 → 200 2.8 two, n1?minPosition=2.9 → 200 2.9 two",
            "local: n1?consistency=local → 200 2.8 two",
            "get: n1 → reset, n1 → 200 7.1 one",
        ],
        cluster: "one");

    [Fact]
    public Task Read_consistency_options_are_sent_as_maxStaleness_or_minPosition() =>
        Play(["1000: n1?maxStaleness=1000 → 200", "-1: n1?maxStaleness=0 → 200", "1.1: n1?minPosition=1.1 → 200"]);

    [Theory]
    [InlineData("https://n1", "http://n2/v1/counters/a")] // without encryption
    [InlineData("http://n1", "http://login/")] // a proxy's page
    [InlineData("http://n1", "ftp://n2/v1/counters/a")]
    [InlineData("http://n1", "http://n1/v1/counters/a")] // and so on for ever
    public async Task The_API_key_is_not_sent_to_a_redirect_target_that_is_not_a_node_or_downgrades_to_HTTP(string node, string elsewhere)
    {
        var nodes = new ScriptedNodes(got => got.Number == 1 ? Written() : Redirect(elsewhere))
        {
            AdvertisedNodes = node.StartsWith("https", StringComparison.Ordinal) ? ["http://n3"] : [],
        };
        var counters = Counters(nodes.Store(node));
        await counters.PutAsync("a", One, cancellationToken: Cancelled);
        nodes.Options.Timeout = TimeSpan.FromMilliseconds(100);

        await Assert.ThrowsAsync<ReplicaStoreException>(() => counters.PutAsync("a", One, cancellationToken: Cancelled));

        Assert.All(nodes.Received, got => Assert.Equal("n1", got.Node));
    }

    [Fact]
    public async Task GetPositionAsync_never_returns_a_position_older_than_the_last_seen_position()
    {
        var nodes = new ScriptedNodes(got => got.Method == "PUT" ? Written()
            : got.Target.Contains("since", StringComparison.Ordinal) ? Refusal(HttpStatusCode.Gone, "changes-gone")
            : Answer(HttpStatusCode.OK, """{"events":[],"next":"1.1"}""", "1.1"));
        var store = nodes.Store();

        Assert.Equal("1.1", await store.GetPositionAsync(Cancelled));
        await Counters(store).PutAsync("a", One, cancellationToken: Cancelled);
        Assert.Equal("1.2", await store.GetPositionAsync(Cancelled)); // the node is behind
        await Assert.ThrowsAsync<ReplicaStoreException>(() => Counters(store).ChangesAsync(cancellationToken: Cancelled).FirstAsync(Cancelled).AsTask());

        Assert.Equal(
            ["/v1/_changes?limit=1", "/v1/counters/a", "/v1/_changes?limit=1", "/v1/counters/_changes?limit=1"],
            nodes.Received.Select(got => got.Target).SkipLast(1));
        Assert.StartsWith("/v1/counters/_changes?since=1.2&", nodes.Received[^1].Target, StringComparison.Ordinal);
    }

    private static ReplicaCollection<Counter> Counters(ReplicaStore store) => store.Collection<Counter>("counters");

    /// <param name="calls">Each with its requests and their answers: a status, the position and the cluster; or the node that leads.</param>
    private static async Task Play(string[] calls, string? cluster = null)
    {
        var requests = new Queue<string>();
        var nodes = new ScriptedNodes(got =>
        {
            var words = requests.Dequeue().Split(" → ");
            Assert.Equal(words[0], got.Node + got.Target["/v1/counters/a".Length..]);
            return words[1].Split(' ') switch
            {
                ["reset"] => throw new HttpRequestException("reset"),
                ["n9"] => Redirect($"http://n9{got.Target}"),
                ["200", .. var rest] => Answer(HttpStatusCode.OK, """{"owner":"one","count":1}""", rest.ElementAtOrDefault(0), cluster: rest.ElementAtOrDefault(1)),
                _ => Refusal(Enum.Parse<HttpStatusCode>(words[1]), "some"),
            };
        })
        { AdvertisedNodes = ["/", "http://n2"], Cluster = cluster };
        var counters = Counters(nodes.Store(timeout: Timeout.InfiniteTimeSpan));
        foreach (var call in calls.Select(call => call.Split(": ")))
        {
            Array.ForEach(call[1].Split(", "), requests.Enqueue);
            await (call[0] switch
            {
                "put" => counters.PutAsync("a", One, cancellationToken: Cancelled),
                "get" => counters.GetAsync("a", cancellationToken: Cancelled),
                "local" => counters.GetAsync("a", ReadConsistency.Local, Cancelled),
                "linearizable" => counters.GetAsync("a", ReadConsistency.Linearizable, Cancelled),
                "1.1" => counters.GetAsync("a", ReadConsistency.AtLeast("1.1"), Cancelled),
                var age => (Task)counters.GetAsync("a", ReadConsistency.MaxStaleness(TimeSpan.FromMilliseconds(int.Parse(age, CultureInfo.InvariantCulture))), Cancelled),
            });
            Assert.Empty(requests);
            Assert.Single(nodes.Received.TakeLast(call[1].Split(", ").Length).Select(got => (got.Key, got.Body)).Distinct());
        }
    }
}
