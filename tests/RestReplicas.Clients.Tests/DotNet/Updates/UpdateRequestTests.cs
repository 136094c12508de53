using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary>The requests of updates, and their handling of responses that a test cannot easily get from a node.</summary>
[Collection(KeyedNodeClients.Name)]
public sealed class UpdateRequestTests(KeyedNode node) : IDisposable
{
    private readonly ReplicaStore _other = node.CreateStore();
    private readonly string _name = $"jobs-{Guid.NewGuid():N}";

    private ReplicaCollection<Job> Jobs => _other.Collection<Job>(_name);

    public void Dispose() => _other.Dispose();

    [Fact, Tier(Tier.Full)]
    public async Task A_claim_reads_few_documents_although_it_selects_the_default_value()
    {
        await Jobs.PutIndexAsync("queue", [j => j.State, j => j.Priority], cancellationToken: Cancelled);
        var batch = Enumerable.Range(0, 1000).Aggregate(_other.CreateBatch(), (all, n) => all.Put(Jobs, $"{n}", new((JobState)(n % 2), n)));
        await batch.ExecuteAsync(cancellationToken: Cancelled);
        var costs = new ConcurrentQueue<string>();
        using var worker = new InterceptedStore(node, async (_, send) =>
        {
            var response = await send();
            costs.Enqueue(response.Headers.TryGetValues("Server-Timing", out var values) ? string.Join(',', values) : "");
            return response;
        });

        var waiting = worker.Store.Collection<Job>(_name).Where(j => j.State == JobState.Waiting).OrderByDescending(j => j.Priority);
        await waiting.FirstAsync(Cancelled); // the first use of a field searches for other forms
        costs.Clear();

        var job = await waiting
            .ModifyFirstAsync(u => u.Set(j => j.State, JobState.Running).Increment(j => j.Tries, 1), cancellationToken: Cancelled);

        Assert.Equal(new(JobState.Running, Priority: 998, Tries: 1), job!.Value);
        Assert.Contains(costs, cost => cost != "");
        Assert.All(costs.Where(cost => cost != ""), cost => Assert.Matches("\"[0-9] documents read, index queue", cost));
    }

    [Fact]
    public async Task A_claim_of_an_older_job_is_one_request_and_returns_the_same_job_when_it_is_repeated()
    {
        var older = _other.Collection<JsonObject>(_name);
        await older.PutAsync("a", new() { ["state"] = 0 }, cancellationToken: Cancelled);
        await older.PutAsync("b", new() { ["state"] = 0 }, cancellationToken: Cancelled);
        var requests = new ConcurrentQueue<string>();
        using var worker = new InterceptedStore(node, (request, send) =>
        {
            requests.Enqueue(request);
            return send();
        });
        Task<Document<Job>?> Claim() => worker.Store.Collection<Job>(_name).Where(j => j.State == JobState.Waiting).ModifyFirstAsync(
            u => u.Set(j => j.State, JobState.Running).Increment(j => j.Lives, -1), idempotencyKey: _name, cancellationToken: Cancelled);

        var job = await Claim();

        Assert.Equal(("a", 2), (job!.Id, job.Value.Lives));
        requests.Clear(); // the field's first use has searched for other forms
        Assert.Equal(job, await Claim());
        Assert.Single(requests, request => request.Contains(_name, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_claim_ignores_omitted_properties_and_a_weak_default_consistency()
    {
        await _other.Collection<JsonObject>(_name).PutAsync("a", new() { ["priority"] = 7 }, cancellationToken: Cancelled);
        var requests = new ConcurrentQueue<string>();
        using var worker = new InterceptedStore(node, Record, options => options.Consistency = ReadConsistency.Local);

        var job = await worker.Store.Collection<Job>(_name).Where(j => j.State == JobState.Waiting).Omit(j => j.Priority)
            .ModifyFirstAsync(u => u.Increment(j => j.Lives, -1), cancellationToken: Cancelled);

        Assert.Equal(new(JobState.Waiting, Priority: 7, Lives: 2), job!.Value);
        Assert.All(requests, request => Assert.DoesNotMatch("local|omit", request));

        Task<HttpResponseMessage> Record(string request, Func<Task<HttpResponseMessage>> send)
        {
            requests.Enqueue(request);
            return send();
        }
    }

    [Theory]
    [InlineData(200, """{"id":"a","version":"1.7"}""", "has applied the update to 'a'")]
    public async Task A_response_without_a_document_is_explained(int status, string body, string expected)
    {
        using var caller = new InterceptedStore(
            node, (request, send) => request.Contains("_update", StringComparison.Ordinal) ? Respond(status, body) : send());

        var error = await Assert.ThrowsAsync<ReplicaStoreException>(
            () => caller.Store.Collection<Job>(_name).ModifyAsync("a", u => u.Increment(j => j.Tries, 1), cancellationToken: Cancelled));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(404, """{"type":"not-found"}""")]
    [InlineData(200, """{"state":"unreadable"}""")]
    [InlineData(200, """{"state":0}""")]
    public async Task UpdateAsync_does_not_fail_because_a_node_lags(int status, string outdated)
    {
        await Jobs.PutAsync("a", new(JobState.Running, 1), cancellationToken: Cancelled);
        using var caller = new InterceptedStore(node, (request, send) => request == $"/v1/{_name}/a " ? Respond(status, outdated) : send());
        static Job Retry(Job job) => job.State == JobState.Running ? job with { Tries = 1 } : throw new InvalidDataException();

        var job = await caller.Store.Collection<Job>(_name).UpdateAsync("a", Retry, Cancelled);

        Assert.Equal(new(JobState.Running, Priority: 1, Tries: 1), job.Value);
    }

    [Fact]
    public async Task A_callback_that_refuses_the_newest_version_is_called_once()
    {
        await Jobs.PutAsync("a", new(JobState.Running, 1), cancellationToken: Cancelled);
        var calls = 0;

        await Assert.ThrowsAsync<InvalidDataException>(
            () => Jobs.UpdateAsync("a", _ => throw new InvalidDataException($"{++calls}"), Cancelled));

        Assert.Equal(1, calls);
    }

    private static Task<HttpResponseMessage> Respond(int status, string body) =>
        Task.FromResult(new HttpResponseMessage((HttpStatusCode)status)
        {
            Content = new StringContent(body),
            Headers = { { "ETag", "\"1.1\"" }, { "Replica-Expires", "never" } },
        });
}
