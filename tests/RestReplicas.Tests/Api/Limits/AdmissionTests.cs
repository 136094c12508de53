using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Limits;
using RestReplicas.Model.Json;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Api.Limits;

/// <summary>What one client may take of what all share.</summary>
public class AdmissionTests
{
    [Fact]
    public void Each_known_client_is_limited_to_its_share_and_all_clients_together_to_the_total()
    {
        var admission = Create(reads: new() { ListQueue = 100 });
        var first = new Request("a");

        Assert.Null(Hold(first, 40));
        Assert.Contains("(Limits:ClientPercent of Reads:ListQueue)", Hold(new("a"), 11), StringComparison.Ordinal);
        Assert.Null(Hold(new("b"), 50));
        Assert.Contains("(Reads:ListQueue)", Hold(new("c"), 11), StringComparison.Ordinal);
        Assert.Contains("(Reads:ListQueue)", Hold(new(null), 11), StringComparison.Ordinal);
        Assert.Null(Hold(first, 0));
        Assert.Null(Hold(new("a"), 50));

        string? Hold(Request request, int lists) => admission.Hold(request.Context, Resource.Lists, lists)?.Detail;
    }

    [Fact]
    public void Requests_on_one_connection_of_an_unknown_client_are_subject_only_to_the_total_limit()
    {
        var admission = Create(reads: new() { ListQueue = 10 });

        Assert.Equal(10, Enumerable.Range(0, 20).Count(_ => admission.Hold(new Request(null).Context, Resource.Lists) is null));
    }

    [Fact]
    public void A_single_request_may_exceed_a_resource_limit_while_no_other_request_uses_the_resource()
    {
        var (admission, request) = (Bodies(), new Request("a"));

        Assert.Null(admission.Hold(request.Context, Resource.BodyBytes, 20 << 20));
        Assert.Null(admission.Hold(request.Context, Resource.BodyBytes, 30 << 20));
        var refusal = admission.Hold(new Request("b").Context, Resource.BodyBytes);
        Assert.Contains("(Writes:BodyBytes)", refusal?.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 1, "Replication:WriteQueue)")]
    [InlineData(false, 600_000, "Replication:WriteQueueBytes)")]
    [InlineData(true, 1, "Writes:WaitingPatches)")]
    public async Task One_client_cannot_fill_a_write_queue(bool patches, int bytes, string setting)
    {
        var writes = Writes();
        var requests = new List<Request>();
        string? refusal = null;
        while (refusal is null && requests.Count < 100)
        {
            requests.Add(new("one"));
            refusal = Begin(writes, requests[^1], bytes, patches)?.Detail;
        }

        Assert.Contains(setting, refusal, StringComparison.Ordinal);
        Assert.InRange(requests.Count, 2, 5);
        Assert.Null(Begin(writes, new Request("other"), bytes, patches));
        Assert.Null(Begin(writes, new Request(null), bytes, patches)); // not known: only the queue itself limits it

        await requests[^1].End(); // what was refused took nothing that it could free
        Assert.NotNull(Begin(writes, new Request("one"), bytes, patches));
        await requests[0].End();
        Assert.Null(Begin(writes, new Request("one"), bytes, patches));
    }

    /// <summary>Whatever refused a write on its way: if it kept something, its client would end with one write at a time.</summary>
    [Fact]
    public async Task A_client_regains_its_full_share_of_the_write_queues_when_its_writes_end()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var (random, writes) = (new Random(seed), Writes());
            var requests = Enumerable.Range(0, 12).Select(i => new Request($"client {i % 3}")).ToArray();
            random.Shuffle(requests);
            foreach (var request in requests)
            {
                Begin(writes, request, random.Next(1 << 20), patches: random.Next(2) == 0);
            }

            random.Shuffle(requests);
            await End(requests);

            for (var i = 0; i < 4; i++)
            {
                var refusal = Begin(writes, new Request("client 0"), 1 << 18, patches: i < 2); // half of every queue in all
                Assert.True(refusal is null, $"seed {seed}, write {i}: {refusal?.Detail}");
            }
        }
    }

    [Fact]
    public void A_429_names_the_total_limit_instead_of_the_per_client_limit_when_several_clients_fill_the_queue()
    {
        var writes = Writes();
        Assert.All(Enumerable.Range(0, 8), i => Assert.Null(Begin(writes, new Request($"client {i % 2}"), 1, patches: false)));
        Assert.Contains("(Replication:WriteQueue)", Begin(writes, new Request("third"), 1, patches: false)?.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public async Task A_client_that_holds_all_change_feed_slots_must_give_up_half_of_them_to_a_second_client(int most)
    {
        var places = Create(changes: new() { Readers = most });
        var greedy = Enumerable.Range(0, most).Select(_ => new Request(null)).ToList();
        Assert.All(greedy, request => Assert.Null(places.Hold(request.Context, Resource.Feeds)));
        Assert.Equal(0, Take("192.0.2.1")); // its own places it keeps

        var half = most / 2; // with one more, they would take each other's places for ever
        Assert.Equal(half, Take("192.0.2.2"));

        await Eventually.Holds(() => greedy.Count(request => request.WasAborted) == half);
        await End(greedy);

        Assert.Equal(most - half, Take("192.0.2.3"));

        int Take(string address) => Enumerable.Range(0, most).TakeWhile(_ => places.Hold(new Request(null, address).Context, Resource.Feeds) is null).Count();
    }

    [Fact]
    public async Task A_client_regains_its_feed_slots_when_its_feeds_end()
    {
        var places = Create(changes: new() { Readers = 4 });
        for (var feed = 0; feed < 3; feed++) // it may have two at once
        {
            var request = new Request("one");
            Assert.Null(places.Hold(request.Context, Resource.Feeds));
            await request.End();
        }
    }

    [Fact]
    public async Task A_compressed_body_reserves_memory_for_its_decompressed_size()
    {
        using var scheduler = new Scheduler();
        var (budget, sender) = (Bodies(), new Request(null));
        var request = sender.Context.Request;
        (request.ContentType, request.Headers.ContentEncoding) = (RequestBodyReader.MediaType, "gzip");
        request.Body = new MemoryStream(ContentEncodings.Encode(ContentEncoding.Gzip, new byte[4 << 20]).ToArray());

        var body = await new RequestBodyReader(budget, repeated: null!, new(scheduler, budget, new(), new()), Options.Create(new KestrelServerOptions())).ReadBytes(request, 4 << 20, [RequestBodyReader.MediaType]);

        Assert.Equal((null, 4 << 20), (body.Problem, body.Bytes.Length));
        Assert.NotNull(budget.Hold(new Request(null).Context, Resource.BodyBytes, 11 << 20));
        await sender.End();
        Assert.Null(budget.Hold(new Request(null).Context, Resource.BodyBytes, 11 << 20));
    }

    [Fact]
    public async Task A_large_body_with_an_idempotency_key_is_hashed_on_the_pool_for_writes()
    {
        using var scheduler = new Scheduler();
        var work = new RequestWork(scheduler, Create(), new(), new() { TimeLimit = Eventually.Limit });
        var request = new Request("shop").Context.Request;
        request.Headers[IdempotencyKeyHeader.Name] = "8e03";
        using var all = await scheduler.Writes.Turns.Take(ClientId.OfKey("other"), scheduler.Writes.Turns.Seats, Cancelled);

        var small = await WriteConditions.Read(request, "/v1/books/x", new byte[WorkBudget.QuickBytes], new(), work);
        var large = WriteConditions.Read(request, "/v1/books/x", new byte[WorkBudget.QuickBytes + 1], new(), work).AsTask();

        Assert.Equal("8e03", small.Conditions.Key?.Value);
        Assert.Equal(1, scheduler.Writes.Turns.CountWaiting(ClientId.OfKey("shop")));
        all.Dispose();
        Assert.Equal("8e03", (await large).Conditions.Key?.Value);
    }

    [Fact]
    public void The_last_eighth_of_the_memory_for_request_bodies_is_reserved_for_small_bodies()
    {
        var budget = Bodies();

        Assert.Equal(14, Enumerable.Range(0, 20).TakeWhile(_ => budget.Hold(new Request(null).Context, Resource.BodyBytes, 1 << 20) is null).Count());
        Assert.Equal(32, Enumerable.Range(0, 40).TakeWhile(_ => budget.Hold(new Request(null).Context, Resource.BodyBytes, 64 << 10) is null).Count());
    }

    /// <summary>Also where some were refused, or turned out to be smaller than the room that was held for them.</summary>
    [Fact]
    public async Task The_response_memory_budget_is_fully_released_when_all_responses_end()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var budget = Create(reads: new() { ResponseBytes = 16 << 20 });
            var requests = Enumerable.Range(0, 12).Select(i => new Request($"client {i % 3}")).ToArray();
            foreach (var request in requests.Concat(requests))
            {
                budget.HoldResponse(request.Context, random.Next(8 << 20));
            }

            await End(requests);

            // The last quarter is for small ones.
            Request[] large = [.. Enumerable.Range(0, 20).Select(_ => new Request(null))], small = [.. Enumerable.Range(0, 20).Select(_ => new Request(null))];
            var (fit, more) = (large.TakeWhile(request => budget.HoldResponse(request.Context, 1 << 20) is null).Count(), small.TakeWhile(request => budget.HoldResponse(request.Context, 256 << 10) is null).Count());
            Assert.True((fit, more) == (12, 16), $"seed {seed}: {fit} large ones and {more} small ones");
            await End([.. large, .. small]);
        }
    }

    private static async Task End(IEnumerable<Request> requests)
    {
        foreach (var request in requests)
        {
            await request.End();
        }
    }

    private static Admission Bodies() => Create(writes: new() { BodyBytes = 16 << 20 });

    private static Admission Writes() =>
        Create(writes: new() { WaitingPatches = 4 }, replication: new() { WriteQueue = 8, WriteQueueBytes = 2 << 20 });

    private static Admission Create(
        ReadOptions? reads = null, WriteOptions? writes = null, ChangeOptions? changes = null, ReplicationOptions? replication = null)
    {
        var settings = new LimitSettings(new(), reads ?? new(), writes ?? new(), changes ?? new(), new(), replication ?? new());
        return new(settings, new(new()), NullLogger<Admission>.Instance);
    }

    private static Problem? Begin(Admission admission, Request request, int bytes, bool patches = false) =>
        admission.Hold(request.Context, Resource.BodyBytes, bytes)
        ?? admission.Hold(request.Context, Resource.Writes)
        ?? admission.Hold(request.Context, Resource.Patches, patches ? 1 : 0);

    /// <summary>A request as far as limits see it.</summary>
    private sealed class Request : HttpResponseFeature, IHttpRequestLifetimeFeature
    {
        private readonly List<(Func<object, Task> Call, object State)> _completed = [];

        public Request(string? key, string address = "192.0.2.1")
        {
            Context.Features.Set<IHttpResponseFeature>(this);
            Context.Features.Set<IHttpRequestLifetimeFeature>(this);
            Context.Connection.Id = address;
            Context.Connection.RemoteIpAddress = IPAddress.Parse(address);
            Context.Features.Set(key is null ? null : new ApiKey(key, new()));
        }

        public DefaultHttpContext Context { get; } = new();

        public bool WasAborted { get; private set; }

        public CancellationToken RequestAborted { get; set; }

        public void Abort() => WasAborted = true;

        public override void OnCompleted(Func<object, Task> callback, object state) => _completed.Add((callback, state));

        public async Task End()
        {
            foreach (var (call, state) in _completed)
            {
                await call(state);
            }
        }
    }
}
