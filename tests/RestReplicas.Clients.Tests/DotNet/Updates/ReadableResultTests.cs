using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Updates;

/// <summary>A change in the cluster leaves a document that the program can read, and that has all its values.</summary>
[Collection(OutsideClients.Name)]
public sealed class ReadableResultTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    [Theory]
    [InlineData(int.MaxValue - 1, 1)]
    [InlineData(int.MinValue + 1, -1)]
    public async Task An_increment_past_the_range_of_its_type_is_a_conflict(int start, int step)
    {
        var counters = await Given<Counter>($$"""{"count":{{start}}}""");
        Func<int, Task>[] increments =
        [
            by => counters.ModifyAsync("0", u => u.Increment(c => c.Count, by), cancellationToken: Cancelled),
            by => counters.Where(c => c.Count != 0).ModifyFirstAsync(u => u.Increment(c => c.Count, by), cancellationToken: Cancelled),
            by => counters.Where(c => c.Count != 0).ModifyAsync(u => u.Increment(c => c.Count, by), cancellationToken: Cancelled),
            by => counters.PatchAsync("0", patch => patch.Increment(c => c.Count, by), cancellationToken: Cancelled),
            by => Store.CreateBatch().Modify(counters, "0", u => u.Increment(c => c.Count, by)).ExecuteAsync(cancellationToken: Cancelled),
        ];

        foreach (var increment in increments)
        {
            await increment(step);
            var error = await Assert.ThrowsAnyAsync<ReplicaStoreException>(() => increment(step));

            Assert.Equal(HttpStatusCode.Conflict, error.StatusCode);
            Assert.Equal(start + step, (await counters.Query().SingleAsync(Cancelled)).Value.Count);
            await increment(-step);
        }
    }

    [Fact]
    public async Task A_discriminator_is_read_after_other_fields()
    {
        var parcels = await Given<Parcel>("""{"state":{"courier":"dhl"}}""");

        await Raw.PatchAsync("0", """{"state":{"$type":"Delivered"}}""", cancellationToken: Cancelled);

        Assert.Equal(["""{"state":{"courier":"dhl","$type":"Delivered"}}"""], await Stored());
        Assert.Equal(new Delivered("dhl"), (await parcels.Query().SingleAsync(Cancelled)).Value.State);
    }

    [Fact]
    public async Task A_new_unique_index_on_a_computed_property_is_refused_and_a_stored_one_is_kept()
    {
        var users = Store.Collection<User>(Name);
        Task PutIndex() => users.PutIndexAsync("key", u => u.Key, unique: true, cancellationToken: Cancelled);

        Assert.Contains("'key' is computed", (await Assert.ThrowsAsync<NotSupportedException>(PutIndex)).Message, StringComparison.Ordinal);

        await Store.Collection<StoredKey>(Name).PutIndexAsync("key", u => u.Key, unique: true, cancellationToken: Cancelled);
        await PutIndex();
    }

    [Fact]
    public async Task The_recipe_for_a_new_stored_name_keeps_a_value_that_the_new_type_has_updated_around()
    {
        using var store = new ReplicaStore(Nodes);
        await Given<Contact>("""{"name":"Ann","tel":"555"}""", """{"name":"Bo","phone":"777"}""");
        var contacts = store.Collection<Contact>(Name);

        await contacts.UpdateAsync("0", c => c with { Name = "Anna" }, Cancelled);
        Assert.Equal("""{"name":"Anna","tel":"555"}""", (await Stored())[0]);
        await contacts.Where($"tel[exists]=true").ModifyAsync(u => u.Rename("tel", c => c.Phone), cancellationToken: Cancelled);

        Assert.Equal(["""{"name":"Anna","phone":"555"}""", """{"name":"Bo","phone":"777"}"""], await Stored());
    }

    [Fact]
    public async Task An_update_stores_a_null_that_replaces_an_initial_value()
    {
        using var store = new ReplicaStore(Nodes);
        await Put("0", """{"tier":"gold"}""");

        await store.Collection<Guest>(Name).UpdateAsync("0", guest => guest with { Perk = null }, Cancelled);

        Assert.Equal(["""{"tier":"gold","perk":null}"""], await Stored());
    }

    private sealed record Guest(string Tier)
    {
        public string? Perk { get; init; } = Tier == "gold" ? "lounge" : null;
    }

    private sealed record Counter(int Count);

    private sealed record Contact(string Name, string? Phone);

    private sealed record StoredKey(string Key);

    private sealed record User(string Email)
    {
        public string Key => Email.ToUpperInvariant();
    }

    private sealed record Parcel(State State);

    [JsonDerivedType(typeof(Delivered), "Delivered")]
    private abstract record State;

    private sealed record Delivered(string Courier) : State;
}
