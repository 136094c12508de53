using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>A query gets the call's time only at a node that has found the usual time too short.</summary>
public sealed class LongQueryTests
{
    private const int ShortTime = 16_000;
    private const int LongTime = 57_000;

    private static readonly TimeSpan Brief = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task A_long_sort_is_repeated_once_at_the_same_node()
    {
        using var nodes = new Nodes((_, timeout) => timeout == LongTime ? Page() : TooShort());

        Assert.Equal(7, await nodes.Total());

        Assert.Equal([ShortTime, LongTime], nodes.Timeouts);
        Assert.Single(nodes.Queries.DistinctBy(query => query.Node));
        Assert.Equal(0, nodes.Probes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_sort_or_a_count_that_needs_more_than_the_calls_time_fails(bool isCount)
    {
        using var nodes = new Nodes((_, _) => isCount ? Page(isExact: "false") : TooShort());

        Assert.Equal("needs-index", (await Assert.ThrowsAsync<ReplicaStoreException>(() => nodes.Total())).Problem);

        Assert.Equal([ShortTime, LongTime], nodes.Timeouts);
    }

    [Fact]
    public async Task A_node_that_is_cut_off_gets_only_the_usual_time()
    {
        using var nodes = new Nodes((all, _) =>
            all.Queries.Count == 1 ? Task.FromResult(Refusal(HttpStatusCode.GatewayTimeout, "timeout")) : Page());

        Assert.Equal(7, await nodes.Total());

        Assert.Equal([ShortTime, ShortTime], nodes.Timeouts);
    }

    [Fact]
    public async Task A_long_query_is_awaited_while_its_node_responds_to_probes()
    {
        using var nodes = new Nodes((all, timeout) => timeout == LongTime ? all.ThirdProbe.Task.Unwrap() : TooShort());

        Assert.Equal(7, await nodes.Total(Brief));
    }

    [Fact]
    public async Task A_node_that_freezes_during_a_long_query_is_left_after_one_probe()
    {
        using var nodes = new Nodes((all, timeout) => timeout switch
        {
            LongTime => NeverRespond(),
            _ => all.Probes == 0 ? TooShort() : Page(),
        });
        nodes.IgnoresProbes = true;

        Assert.Equal(7, await nodes.Total(Brief));

        Assert.Equal(1, nodes.Probes);
        Assert.Single(nodes.Timeouts, LongTime);
    }

    [Fact]
    public async Task A_node_with_a_lower_time_limit_gets_a_timeout_that_it_accepts()
    {
        using var nodes = new Nodes((_, timeout) => timeout switch
        {
            ShortTime => TooShort(),
            > 30_000 => Task.FromResult(Answer(HttpStatusCode.BadRequest, """{"parameter":"timeout"}""")),
            _ => Page(),
        });

        Assert.Equal(7, await nodes.Total());

        Assert.Equal([ShortTime, LongTime, LongTime / 2], nodes.Timeouts);
    }

    [Fact]
    public async Task A_timeout_in_a_query_string_is_sent_unchanged()
    {
        using var nodes = new Nodes((_, _) => TooShort());
        var list = nodes.Counters().ListAsync($"sort=count&timeout=5", cancellationToken: Cancelled);

        await Assert.ThrowsAsync<ReplicaStoreException>(async () => await list.ToListAsync(Cancelled));

        Assert.Equal([5], nodes.Timeouts);
    }

    [Fact]
    public async Task An_aggregation_continues_with_a_long_attempt_and_after_a_failure_with_a_short_one()
    {
        using var nodes = new Nodes((all, _) => Task.FromResult(all.Queries.Count switch
        {
            1 => Answer(HttpStatusCode.OK, """{"items":[{"by":{},"count":2}],"next":"c"}"""),
            2 => Refusal(HttpStatusCode.GatewayTimeout, "timeout"),
            _ => Answer(HttpStatusCode.OK, """{"items":[{"by":{},"count":3}],"next":null}"""),
        }));

        Assert.Equal(5, Assert.Single(await nodes.Counters().SummarizeAsync($"", cancellationToken: Cancelled)).Count);

        Assert.Equal([ShortTime, LongTime, ShortTime], nodes.Timeouts);
    }

    private static Task<HttpResponseMessage> TooShort() => Task.FromResult(Refusal(HttpStatusCode.UnprocessableEntity, "needs-index"));

    private static Task<HttpResponseMessage> Page(string isExact = "true") =>
        Task.FromResult(Answer(HttpStatusCode.OK, $$"""{"items":[],"next":null,"count":7,"countIsExact":{{isExact}}}"""));

    /// <param name="respond">Gets the timeout of a query.</param>
    private sealed class Nodes(Func<Nodes, int, Task<HttpResponseMessage>> respond) : HttpMessageHandler
    {
        public List<(string Node, int Timeout)> Queries { get; } = [];

        public IEnumerable<int> Timeouts => Queries.Select(query => query.Timeout);

        public int Probes { get; private set; }

        public bool IgnoresProbes { get; set; }

        public TaskCompletionSource<Task<HttpResponseMessage>> ThirdProbe { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ReplicaCollection<Counter> Counters(TimeSpan? nodeTimeout = null)
        {
            var options = new ReplicaStoreOptions
            {
                Nodes = "http://n1,http://n2,http://n3",
                Timeout = TimeSpan.FromMinutes(5),
                NodeTimeout = nodeTimeout ?? TimeSpan.FromSeconds(20),
            };
            return new ReplicaStore(options, new HttpClient(this)).Collection<Counter>("counters");
        }

        public async Task<long> Total(TimeSpan? nodeTimeout = null)
        {
            var page = Counters(nodeTimeout).OrderBy(c => c.Count).GetNumberedPageAsync(1, 10, Cancelled);
            return (await page.WaitAsync(TimeSpan.FromMilliseconds(LongTime), Cancelled)).TotalCount;
        }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = request.RequestUri!.AbsolutePath switch
            {
                "/v1/counters" or "/v1/counters/_summary" => Query(request.RequestUri),
                "/v1/counters/_find" => Task.FromResult(Answer(HttpStatusCode.OK, """{"items":[]}""")), // the check before a sort
                "/health/live" => Probe(),
                _ => Task.FromResult(Answer(HttpStatusCode.NotFound)),
            };
            return response.WaitAsync(cancellationToken);
        }

        private Task<HttpResponseMessage> Query(Uri url)
        {
            var timeout = int.Parse(System.Web.HttpUtility.ParseQueryString(url.Query)["timeout"]!, CultureInfo.InvariantCulture);
            Queries.Add((url.Host, timeout));
            return respond(this, timeout);
        }

        private Task<HttpResponseMessage> Probe()
        {
            Probes++;
            if (Probes == 3)
            {
                ThirdProbe.SetResult(Page());
            }

            return IgnoresProbes ? NeverRespond() : Task.FromResult(Answer(HttpStatusCode.Forbidden));
        }
    }
}
