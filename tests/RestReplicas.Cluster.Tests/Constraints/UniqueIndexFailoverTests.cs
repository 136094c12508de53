namespace RestReplicas.Cluster.Tests.Constraints;

/// <summary>A hotel whose only protection against double bookings is a unique index.</summary>
public sealed class UniqueIndexFailoverTests : ClusterTest
{
    private const int Receptionists = 200;
    private const int Rooms = 150;
    private const int Days = 30;
    private const string Bookings = "/v1/bookings";

    private readonly ConcurrentBag<string> _sold = [];
    private int _soldInJune;
    private volatile bool _isClosed;

    [Fact, Tier(Tier.Extended)]
    public async Task A_unique_index_prevents_duplicates_and_a_restore_reports_its_conflicts_during_a_failover()
    {
        var cluster = await StartCluster(new() { ReplacesSlowLeader = true });
        using var client = new RetryingClient(cluster);
        var index = """{"paths":["room","nights[]"],"unique":true,"where":"status[ne]=cancelled"}""";
        (await client.Ask("PUT", $"{Bookings}/_indexes/night", index)).Succeeded();
        var selling = Task.WhenAll(Enumerable.Range(0, Receptionists).Select(number => Task.Run(() => Sell(client, number))));

        await Eventually.Holds(() => selling.IsCompleted || Volatile.Read(ref _soldInJune) >= 600);
        var deletion = await client.AskAllPages("DELETE", $"{Bookings}?month=6");
        var moment = deletion[0].Header("Replica-At");
        var soldBefore = Volatile.Read(ref _soldInJune);
        await Eventually.Holds(() => selling.IsCompleted || Volatile.Read(ref _soldInJune) >= soldBefore + 100);

        var leader = await cluster.Leader();
        var restore = $"{Bookings}/_restore?.at={moment}&month=6";
        var deleted = await List(client, $".at={moment}&month=6");

        // What was sold while the first step was computed exists at its moment, but that step did not see it.
        foreach (var spared in (await List(client, "consistency=linearizable&month=6")).Keys)
        {
            deleted.Remove(spared);
        }

        var restoring = client.AskAllPages("POST", restore);
        var firstIds = string.Join(',', deleted.Keys.Take(50));
        await Eventually.Holds(async () =>
            restoring.IsCompleted || (await leader.Http.Get($"{Bookings}?.id[in]={firstIds}")).Text.Contains("room"));
        await leader.Kill();
        var restored = await restoring;
        _isClosed = true;
        await selling;

        var present = await List(client, "consistency=linearizable");
        var nights = present.Values.Where(booking => booking.Status != "cancelled").SelectMany(booking => booking.RoomNights).ToList();
        Assert.Equal(nights.Count, nights.Distinct().Count());

        var missing = deleted.Keys.Except(present.Keys).ToList();
        Assert.NotEmpty(missing);
        Assert.Equal(missing.Count, Sum(restored, "conflicts"));
        Assert.Equal(deleted.Count - missing.Count, Sum(restored, "restored"));
        Assert.Equal(missing.Take(100), restored.SelectMany(Conflicting).Take(100).Select(conflict => conflict.Id));
        var named = await PreviewAllConflicts(client, restore);
        Assert.Equal(missing, named.Select(conflict => conflict.Id));
        Assert.All(named, conflict => Assert.NotEmpty(present[conflict.Holder].RoomNights.Intersect(deleted[conflict.Id].RoomNights)));

        // What was sold between the steps of the deletion did not exist at its moment.
        Assert.Equal(Sum(deletion, "deleted") - deleted.Count, _sold.Except(present.Keys).Except(deleted.Keys).Count());
    }

    private static int Sum(List<Reply> pages, string member) => pages.Sum(page => page.Json.GetProperty(member).GetInt32());

    private static IEnumerable<Conflict> Conflicting(Reply page) =>
        page.Json.GetProperty("conflicting").Deserialize<List<Conflict>>(JsonSerializerOptions.Web)!;

    /// <summary>A response names 100 conflicts, so it takes a request for each hundred.</summary>
    private static async Task<List<Conflict>> PreviewAllConflicts(RetryingClient client, string restore)
    {
        var named = new List<Conflict>();
        while (true)
        {
            var after = named.LastOrDefault()?.Id ?? "0";
            var pages = await client.AskAllPages("POST", $"{restore}&preview=true&.id[gt]={after}");
            var more = pages.SelectMany(Conflicting).Take(100).ToList();
            if (more.Count == 0)
            {
                return named;
            }

            named.AddRange(more);
        }
    }

    private static async Task<SortedDictionary<string, Booking>> List(RetryingClient client, string query)
    {
        var bookings = new SortedDictionary<string, Booking>(StringComparer.Ordinal);
        var pages = await client.AskAllPages("GET", $"{Bookings}?limit=1000&{query}");
        foreach (var item in pages.SelectMany(page => page.Json.GetProperty("items").EnumerateArray()))
        {
            bookings.Add(item.GetProperty("id").GetString()!,
                item.GetProperty("document").Deserialize<Booking>(JsonSerializerOptions.Web)!);
        }

        return bookings;
    }

    private async Task Sell(RetryingClient client, int receptionist)
    {
        var random = new Random(receptionist);
        for (var number = 0; !_isClosed; number++)
        {
            var month = random.Next(4) == 0 ? 7 : 6;
            var nights = Enumerable.Range(random.Next(1, Days - 2), random.Next(1, 4)).Select(day => $"2027-{month:D2}-{day:D2}");
            var booking = new Booking(random.Next(Rooms), month, [.. nights], random.Next(50) == 0 ? "cancelled" : "paid");
            var id = $"r{receptionist}-{number}";
            var reply = await client.Ask("PUT", $"{Bookings}/{id}", JsonSerializer.Serialize(booking, JsonSerializerOptions.Web));
            if (reply.IsSuccess)
            {
                _sold.Add(id);
                Interlocked.Add(ref _soldInJune, month == 6 ? 1 : 0);
            }
            else
            {
                Assert.Contains("\"not-unique\"", reply.Text, StringComparison.Ordinal);
            }

            // At this pace, the hotel is far from full when its June is deleted.
            await Task.Delay(random.Next(200), TestContext.Current.CancellationToken);
        }
    }

    private sealed record Booking(int Room, int Month, string[] Nights, string Status)
    {
        [System.Text.Json.Serialization.JsonIgnore]
        public IEnumerable<string> RoomNights => Nights.Select(night => $"{Room} {night}");
    }

    private sealed record Conflict(string Id, string Index, string Holder);
}
