using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>Whatever holds a value is written and read back, or the write throws. The store has the default options.</summary>
[Collection(OutsideClients.Name)]
public sealed class ObjectStateTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    public static TheoryData<string, string> Refused => new()
    {
        { "big", "BigInteger.*JsonConverter" },
        { "cents", "Cents.Amount may depend on the private '_cents'.*JsonIgnore.*private setter" },
        { "secret", "state of Secret is private" },
        { "card", @"\[JsonDerivedType\(typeof\(CardPayment\), ""CardPayment""\)\] to Payment" },
        { "slug", "cannot create Slug.*JsonConstructor" },
        { "view", "Shelf.Books may be a view.*=>" },
        { "flags", "Rights.IsBanned may depend on the private '_bits'" },
        { "bag", "Bag.ApprovedBy may depend on the private '_values'" },
        { "lazy", "LazyId.Id has its value in the private '_id'" },
        { "unread", "Login.HasPassword may depend on the private '_password'" },
        { "zero", "Offer.Discount has its value in the private '_discount'" },
        { "differs", "Masked.Card differs from the field '_card'" },
        { "hidden", "Payment.Amount is not stored, because Refund hides it" },
        { "builder", "StringBuilder.*JsonConverter" },
        { "page", "PageOfIds is stored as its elements, without Total" },
    };

    [Fact]
    public async Task Get_only_lists_ids_and_structs_come_back_and_survive_the_next_write()
    {
        var order = new Order { Tags = { "gift" }, Total = new(12.5m) };
        order.Add("tea");

        var read = await RoundTrip(order);
        read.Add("jam");
        read = await RoundTrip(read);

        Assert.Equal((order.Id, 12.5m, 2), (read.Id, read.Total.Amount, read.Count));
        Assert.Equal(["gift", "tea", "jam"], read.Tags.Concat(read.Lines));
        Assert.Contains("GIFT", read.Tags);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_stack_keeps_its_top_and_its_stored_order()
    {
        var read = await RoundTrip(new Box<List<Stack<int>>>([new([1, 2, 3])]));

        Assert.Equal(3, read.Value[0].Peek());
        Assert.Equal(["""{"value":[[3,2,1]]}"""], await Stored());
    }

    [Fact]
    public async Task Public_fields_and_tuples_are_stored_and_can_be_queried()
    {
        var read = await RoundTrip(new Place { Position = (59.91, 10.75) });

        Assert.Equal((59.91, 10.75), read.Position);
        Assert.Equal(["""{"position":{"item1":59.91,"item2":10.75}}"""], await Stored());
        Assert.Equal("0", await Ids(Store.Collection<Place>(Name).Where(p => p.Position.Lat > 59)));
    }

    [Theory]
    [MemberData(nameof(Refused))]
    public async Task A_value_that_would_not_come_back_is_not_written(string kind, string advice)
    {
        var call = kind switch
        {
            "big" => RefuseAllWrites(BigInteger.Pow(10, 30)),
            "cents" => RefuseAllWrites(new Cents(1250)),
            "secret" => RefuseAllWrites(new Secret(42)),
            "card" => RefuseAllWrites<Payment>(new CardPayment { Last4 = "4242" }),
            "slug" => RefuseAllWrites(new Slug("tea")),
            "flags" => RefuseAllWrites(new Rights()),
            "bag" => RefuseAllWrites(new Bag()),
            "lazy" => RefuseAllWrites(new LazyId()),
            "unread" => RefuseAllWrites(new Login { Password = "x" }),
            "zero" => RefuseAllWrites(new Offer().Grant(0)),
            "differs" => RefuseAllWrites(new Masked("4242")),
            "hidden" => RefuseAllWrites(new Refund(7)),
            "builder" => RefuseAllWrites(new StringBuilder("tea")),
            "view" => RefuseAllWrites(new Shelf()),
            _ => RefuseAllWrites<List<int>>(new PageOfIds { Total = 7 }),
        };

        Assert.All(await call, message => Assert.Matches($"Nothing was written.*{advice}", message));
        Assert.Equal(["{}"], await Stored());
    }

    [Fact]
    public async Task Half_a_surrogate_pair_is_refused_but_the_replacement_character_is_stored()
    {
        var boxes = Store.Collection<Box<string>>(Name);

        var error = await Assert.ThrowsAsync<ArgumentException>(() => RoundTrip(new Box<string>("tea \U0001F375"[..5])));
        Assert.Throws<ArgumentException>(() => Store.CreateBatch().Modify(boxes, "0", u => u.Set(b => b.Value, "\uDF75")));

        Assert.Matches("surrogate pair, after: .*value.*tea.*StringInfo", error.Message);
        Assert.Empty(await Stored());
        Assert.Equal("\uFFFD \\uFFFD", (await RoundTrip(new Box<string>("\uFFFD \\uFFFD"))).Value);
    }

    [Fact]
    public async Task A_default_is_left_out_only_if_the_missing_field_reads_as_it()
    {
        var read = await RoundTrip(new Settings { IsActive = false, Plan = null });

        Assert.Equal((false, null), (read.IsActive, read.Plan));
        Assert.Equal(["""{"isActive":false,"plan":null}"""], await Stored());
    }

    [Fact]
    public async Task An_ignore_condition_on_the_type_leaves_out_only_what_a_missing_field_reads_as()
    {
        var read = await RoundTrip(new Sparse(Logins: 0) { IsActive = false, Credits = 0 });

        Assert.Equal((false, 0), (read.IsActive, read.Credits));
        Assert.Equal(["""{"isActive":false,"credits":0}"""], await Stored());
    }

    [Fact]
    public async Task A_getter_that_holds_no_value_is_computed_whatever_its_type()
    {
        var baskets = await Given<Basket>("""{"prices":[10],"total":99,"gross":1,"cubed":{"sign":0},"hasEvents":true}""");

        var basket = (await baskets.UpdateAsync("0", each => each.Add(5), Cancelled)).Value;

        Assert.Equal((15, 18.75m), (basket.Total, basket.Gross));
        Assert.StartsWith("""{"prices":[10,5],"total":15,"gross":18.75,""", (await Stored())[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_get_only_collection_survives_a_stored_null_and_keeps_its_comparer()
    {
        var rankings = await Given<Ranking>("""{"names":null,"scores":[1,3,2]}""");

        var read = (await rankings.UpdateAsync("0", same => same, Cancelled)).Value;

        Assert.Empty(read.Names);
        Assert.Equal([3, 2, 1], read.Scores);
    }

    [Fact]
    public async Task A_getter_may_use_a_field_that_is_marked_as_ignored()
    {
        Assert.Equal("ANN", (await RoundTrip(new Labelled { Name = "ann" })).Label);
    }

    [Fact]
    public void Type_information_is_refused_only_if_the_program_has_changed_it()
    {
        var type = new ReplicaStoreOptions().SerializerOptions.GetTypeInfo<Box<int>>();
        var changed = new ReplicaStoreOptions().SerializerOptions.GetTypeInfo<Box<int>>();
        changed.Properties[0].ShouldSerialize = (_, _) => false;

        Assert.Equal(Name, Store.Collection(Name, type).Name);
        Assert.Throws<ArgumentException>(() => Store.Collection(Name, changed));
    }

    [Fact]
    public async Task A_populated_list_does_not_repeat_its_initial_elements()
    {
        Assert.Equal(["user"], (await RoundTrip(new Member())).Roles);
    }

    [Fact]
    public async Task What_a_setter_or_a_callback_does_to_a_value_is_the_programs_own()
    {
        var contacts = await Given<Contact>("""{"version":1,"phone":" 555 "}""");

        await contacts.UpdateAsync("0", same => same, Cancelled);

        Assert.Equal(["""{"version":2,"phone":"+47555"}"""], await Stored());
    }

    private async Task<T> RoundTrip<T>(T document)
        where T : notnull
    {
        await Store.Collection<T>(Name).PutAsync("0", document, cancellationToken: Cancelled);
        return (await Store.Collection<T>(Name).GetAsync("0", default, Cancelled))!.Value;
    }

    /// <summary>Tries each way to store a value, and returns the messages.</summary>
    private async Task<List<string>> RefuseAllWrites<T>(T value)
    {
        var boxes = await Given<Box<T>>("{}");
        Func<Task>[] writes =
        [
            () => boxes.PutAsync("0", new(value), cancellationToken: Cancelled),
            () => boxes.UpdateAsync("0", _ => new(value), Cancelled),
            () => boxes.ModifyAsync("0", u => u.Set(b => b.Value, value), cancellationToken: Cancelled),
            () => boxes.PatchAsync("0", patch => patch.Set(b => b.Value, value), cancellationToken: Cancelled),
            () => Store.CreateBatch().Put(boxes, "0", new(value)).ExecuteAsync(cancellationToken: Cancelled),
        ];
        var errors = await Task.WhenAll(writes.Select(Assert.ThrowsAsync<NotSupportedException>));
        return [.. errors.Select(error => error.Message)];
    }

    private sealed record Box<T>(T Value);

    private sealed class Rights
    {
        private int _bits;

        public bool IsActive { get => (_bits & 1) != 0; set => _bits = value ? _bits | 1 : _bits & ~1; }

        public bool IsBanned => (_bits & 2) != 0;
    }

    private class Named
    {
        protected readonly Dictionary<string, string> _values = [];

        public string Name { get => _values.GetValueOrDefault("name", ""); set => _values["name"] = value; }
    }

    private sealed class Bag : Named
    {
        public string? ApprovedBy => _values.GetValueOrDefault("approvedBy");
    }

    private sealed class Labelled
    {
        [JsonIgnore]
        private readonly CultureInfo _culture = CultureInfo.InvariantCulture;

        public string Name { get; set; } = "";

        public string Label => Name.ToUpper(_culture);
    }

    private sealed class LazyId
    {
        private readonly Lazy<Guid> _id = new(Guid.NewGuid);

        public Guid Id => _id.Value;
    }

    private sealed class Ranking
    {
        private readonly List<string> _names = [];

        public IReadOnlyList<string> Names => _names.AsReadOnly();

        public ImmutableSortedSet<int> Scores { get; } = ImmutableSortedSet.Create<int>(Comparer<int>.Create((a, b) => b.CompareTo(a)));
    }

    private readonly struct Money(decimal amount)
    {
        public decimal Amount { get; } = amount;
    }

    private readonly struct Cents(long cents)
    {
        private readonly long _cents = cents;

        public decimal Amount => _cents / 100m;
    }

    private readonly struct Secret(int value)
    {
        public override string ToString() => $"{value}";
    }

    private sealed class Slug(string text)
    {
        public string Value { get; } = text;
    }

    private class Payment
    {
        public decimal Amount { get; set; }
    }

    private sealed class CardPayment : Payment
    {
        public string Last4 { get; set; } = "";
    }

    private sealed class Refund : Payment
    {
        public Refund()
        {
        }

        public Refund(decimal paid) => base.Amount = paid;

        public new string Amount { get; set; } = "all";
    }

    private sealed class Login
    {
        private string? _password;

        public string Name { get; set; } = "";

        public string? Password { private get => _password; set => _password = value; }

        public bool HasPassword => Password is not null && _password != "";
    }

    private sealed class Offer
    {
        private decimal? _discount;

        public string Name { get; set; } = "";

        public decimal Discount => _discount ?? 0;

        public Offer Grant(decimal discount)
        {
            _discount = discount;
            return this;
        }
    }

    private sealed class Masked
    {
        private readonly string _card = "";

        public Masked()
        {
        }

        public Masked(string card) => _card = card;

        public string Card => new('*', _card.Length);
    }

    private sealed class PageOfIds : List<int>
    {
        public int Total { get; set; }
    }

    private sealed class Shelf
    {
        private readonly List<string> _stock = ["Edda"];

        public Shelf() => Books = _stock.AsReadOnly();

        public IReadOnlyList<string> Books { get; }
    }

    private sealed class Place
    {
        public (double Lat, double Lon) Position;
    }

    private sealed class Order
    {
        private readonly List<string> _lines = [];
        private int _count;

        public Guid Id { get; } = Guid.NewGuid();

        public HashSet<string> Tags { get; } = new(StringComparer.OrdinalIgnoreCase);

        public ReadOnlyCollection<string> Lines => _lines.AsReadOnly();

        public int Count => _count;

        public Money Total { get; init; }

        public void Add(string line)
        {
            _lines.Add(line);
            _count++;
        }
    }

    private sealed class Settings
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsActive { get; set; } = true;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Logins { get; set; }

        public string? Plan { get; set; } = "free";

        public string? Note { get; set; }
    }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    private sealed record Sparse(int Logins)
    {
        public bool IsActive { get; set; } = true;

        public int Credits { get; set; } = 100;
    }

    private sealed class Basket
    {
        [JsonIgnore]
        private readonly decimal _tax = 0.25m;
        private readonly Lock _gate = new();
        private readonly List<string> _events = [];
        private decimal? _total;

        public List<decimal> Prices { get; } = [];

        public decimal Total => _total ??= Prices.Sum();

        public decimal Gross => Prices.Sum(price => price * (1 + _tax));

        public BigInteger Cubed => BigInteger.Pow(Prices.Count, 3);

        [JsonIgnore]
        public IReadOnlyList<string> Events => _events;

        public bool HasEvents
        {
            get
            {
                lock (_gate)
                {
                    return _events.Count > 0;
                }
            }
        }

        public Basket Add(decimal price)
        {
            Prices.Add(price);
            return this;
        }
    }

    private sealed class Member
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<string> Roles { get; } = ["user"];
    }

    private sealed class Contact : IJsonOnDeserialized
    {
        public int Version { get; set; } = 2;

        public string Phone { get; set => field = value.Trim(); } = "";

        public void OnDeserialized()
        {
            Phone = Version == 1 ? $"+47{Phone}" : Phone;
            Version = 2;
        }
    }
}
