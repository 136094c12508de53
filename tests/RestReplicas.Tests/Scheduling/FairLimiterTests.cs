using Microsoft.Extensions.Time.Testing;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Scheduling;

public sealed class FairLimiterTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly List<(ClientId Client, Task<IDisposable> Turn)> _waiting = [];

    [Fact]
    public async Task A_client_with_one_request_is_served_before_the_queued_requests_of_another_client()
    {
        var queue = new FairLimiter(1, _clock);
        Ask(queue, "greedy", "greedy", "greedy", "greedy", "modest");

        Assert.Equal("greedy modest greedy greedy greedy", await Serve(queue, 5, _ => Second));
    }

    [Fact]
    public async Task Clients_share_the_time_and_not_the_number_of_turns()
    {
        var queue = new FairLimiter(1, _clock);
        Ask(queue, [.. Enumerable.Repeat("slow", 3), .. Enumerable.Repeat("quick", 20)]);

        var order = await Serve(queue, 10, client => client == "slow" ? 4 * Second : Second);

        Assert.Equal("slow quick quick quick slow quick quick quick slow quick", order);
    }

    [Fact]
    public async Task A_new_connection_passes_many_connections_that_have_had_their_turns()
    {
        var queue = new FairLimiter(1, _clock);
        string[] busy = [.. Enumerable.Range(0, 20).Select(i => $"busy{i}")];
        Ask(queue, busy);
        for (var turn = 0; turn < 30; turn++)
        {
            Ask(queue, await Serve(queue, 1, _ => Second)); // each has one request at a time
        }

        Ask(queue, "new");

        Assert.Contains("new", (await Serve(queue, 3, _ => Second)).Split(' '));
    }

    [Fact]
    public async Task A_client_that_has_had_a_long_turn_is_not_starved_by_new_connections()
    {
        var queue = new FairLimiter(1, _clock);
        Ask(queue, "old", "old", "new");
        Assert.Equal("old", await Serve(queue, 1, _ => 5 * Second));

        var others = 0;
        do
        {
            Ask(queue, $"new{others++}");
        }
        while (await Serve(queue, 1, _ => Second) != "old" && others < 100);

        Assert.InRange(others, 5, 8); // about its own five seconds, for the one client that waited
    }

    [Fact]
    public async Task Requests_for_few_seats_do_not_pass_an_earlier_request_for_all_seats_until_it_gives_up()
    {
        var queue = new FairLimiter(10, _clock);
        using var first = await queue.Take(Client("a"), 1, Cancelled);
        var large = queue.TryTake(Client("b"), 10, Second, Cancelled).AsTask();
        var small = queue.Take(Client("c"), 1, Cancelled).AsTask();
        Assert.Equal(1, queue.CountWaiting(Client("c")));

        _clock.Advance(Second);

        Assert.Null(await large);
        (await small).Dispose();
    }

    [Fact]
    public async Task A_cancelled_request_leaves_the_queue_and_takes_no_seat()
    {
        var queue = new FairLimiter(1, _clock);
        using var revoked = new CancellationTokenSource();
        var first = await queue.Take(Client("a"), 1, Cancelled);
        var second = queue.Take(Client("b"), 1, revoked.Token).AsTask();

        await revoked.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        first.Dispose();
        first.Dispose(); // frees no second seat
        Assert.NotNull(await queue.TryTake(Client("c"), 1, TimeSpan.Zero, Cancelled));
        Assert.Null(await queue.TryTake(Client("d"), 1, TimeSpan.Zero, Cancelled));
    }

    [Fact]
    public async Task Concurrent_requests_that_time_out_never_exceed_the_seats_and_leave_all_of_them_free()
    {
        const int Seats = 5;
        var queue = new FairLimiter(Seats, TimeProvider.System);
        var taken = 0;
        await Task.WhenAll(Enumerable.Range(0, 16).Select(seed => Task.Run(async () =>
        {
            var random = new Random(seed);
            for (var i = 0; i < 300; i++)
            {
                var wanted = random.Next(1, Seats + 1);
                using var turn = await queue.TryTake(Client($"{seed % 5}"), wanted, TimeSpan.FromMilliseconds(random.Next(3)), Cancelled);
                if (turn is not null)
                {
                    Assert.InRange(Interlocked.Add(ref taken, wanted), 1, Seats);
                    await Task.Yield();
                    Interlocked.Add(ref taken, -wanted);
                }
            }
        })));

        Assert.NotNull(await queue.TryTake(Client("last"), Seats, TimeSpan.Zero, Cancelled));
    }

    private static ClientId Client(string name) => ClientId.OfConnection(name);

    private void Ask(FairLimiter queue, params string[] clients) =>
        _waiting.AddRange(clients.Select(name => (Client(name), queue.Take(Client(name), 1, Cancelled).AsTask())));

    /// <summary>Lets the next turns take their time, and returns whose they were. The queue has one seat.</summary>
    private async Task<string> Serve(FairLimiter queue, int turns, Func<string, TimeSpan> timeOf)
    {
        var served = new List<string>();
        while (served.Count < turns)
        {
            var next = _waiting.First(one => _waiting.Count(other => other.Client == one.Client) > queue.CountWaiting(one.Client));
            _waiting.Remove(next);
            using var turn = await next.Turn;
            _clock.Advance(timeOf(next.Client.Name));
            served.Add(next.Client.Name);
        }

        return string.Join(' ', served);
    }
}
