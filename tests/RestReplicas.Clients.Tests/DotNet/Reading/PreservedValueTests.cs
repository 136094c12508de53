using Microsoft.Extensions.Logging;
using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>The option <c>PreserveStoredValues</c>, and the warnings without it.</summary>
[Collection(OutsideClients.Name)]
public sealed partial class PreservedValueTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private const string Yen = """{"id":"7e9c1f0a-0000-4000-8000-000000000001","currency":"JPY"}""";

    [Fact]
    public async Task Get_only_values_stay_with_the_option_and_a_generated_context_names_them()
    {
        await Put("0", Yen);
        using var store = Open(new() { PreserveStoredValues = true });

        await store.Collection<Wallet>(Name).UpdateAsync("0", same => same, Cancelled);
        var generated = store.Collection(Name, WalletJson.Default.Wallet);

        Assert.Equal(Yen, (await Raw.GetAsync("0", ReadConsistency.Linearizable, Cancelled))!.Value.GetRawText());
        Assert.Contains("Wallet.Id", await Refusal(generated), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_the_option_each_changed_property_is_reported_once()
    {
        var wallets = await Given<Wallet>(Yen, Yen);

        Assert.Equal("0 1", await Ids(wallets.Query()));

        Assert.Collection(
            Warnings,
            warning => Assert.Matches("Wallet.Id.*PreserveStoredValues", warning),
            warning => Assert.Matches("Wallet.Currency.*PreserveStoredValues", warning));
    }

    [Fact]
    public async Task The_warning_goes_to_standard_error_without_a_logger_and_never_throws()
    {
        await Put("0", Yen);
        using var store = Open(new() { ThrowOnDroppedValues = true });
        await using var said = new StringWriter();
        var original = Console.Error;
        Console.SetError(said);
        try
        {
            Assert.Equal("EUR", (await store.Collection<Wallet>(Name).UpdateAsync("0", same => same, Cancelled)).Value.Currency);
        }
        finally
        {
            Console.SetError(original);
        }

        Assert.Contains($"'currency' of '0' in '{Name}'", said.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Discarded_properties_are_read_only_without_the_option()
    {
        var bills = await Given<Bill>("""{"events":["issued"],"parts":[{"events":["paid"]}]}""");
        using var store = Open(new() { PreserveStoredValues = true, DiscardedProperties = { "Bill.Events" } });

        var bill = await Get(store.Collection<Bill>(Name));

        Assert.Empty(bill.Events.Concat(bill.Parts[0].Events));
        Assert.Equal(["issued"], (await Get(bills)).Events);
    }

    [Theory]
    [InlineData("""{"code":" a "}""", "Entry.Code")]
    [InlineData("""{"roles":["user"]}""", "Entry.Roles")]
    [InlineData("""{"key":5}""", "Entry.Key")]
    [InlineData("""{"stamp":"5"}""", "Entry.Stamp")]
    [InlineData("""{"lines":[1]}""", "Entry.Lines")]
    [InlineData("""{"shown":[1]}""", "Entry.Shown")]
    public async Task A_value_that_the_type_changes_makes_the_read_throw(string json, string property)
    {
        await Put("0", json);
        using var store = Open(new() { PreserveStoredValues = true });

        Assert.Contains(property, await Refusal(store.Collection<Entry>(Name)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_spellings_unknown_fields_and_outdated_computed_values_are_no_changes()
    {
        await Put("0", """{"Count":"2","sizes":[3.0,1,1],"at":"2026-01-01T00:00:00.000Z","code":"\u0061","twice":9,"other":1}""");
        using var store = Open(new() { PreserveStoredValues = true });

        Assert.Equal(4, (await Get(store.Collection<Entry>(Name))).Twice);
    }

    [Fact]
    public async Task The_entries_of_a_dictionary_are_compared_by_key()
    {
        await Put("0", """{"wallets":{"b":{"currency":"JPY"},"a":{"currency":"USD"}}}""");
        using var store = Open(new() { PreserveStoredValues = true });

        Assert.Equal("USD", (await Get(store.Collection<Entry>(Name))).Wallets["a"].Currency);
    }

    [Fact]
    public async Task An_included_view_is_not_erased_without_the_option()
    {
        var entries = await Given<Entry>("""{"lines":[1]}""");

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => entries.UpdateAsync("0", same => same, Cancelled));

        Assert.Contains("with [JsonInclude] and =>", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_callback_may_upgrade_old_documents_at_any_depth()
    {
        const string Upgraded = """
            {"version":2,"phone":"+47555","code":"a","others":[{"version":2,"phone":"+47777","code":"","others":[]}]}
            """;
        using var store = Open(new() { PreserveStoredValues = true });
        foreach (var contacts in new[] { store.Collection<Contact>(Name), store.Collection(Name, WalletJson.Default.Contact) })
        {
            await Put("0", """{"version":1,"phone":"555","code":"a","others":[{"version":1,"phone":"777"}]}""");

            await contacts.UpdateAsync("0", same => same, Cancelled);

            var stored = await Raw.GetAsync("0", ReadConsistency.Linearizable, Cancelled);
            Assert.True(JsonElement.DeepEquals(JsonElement.Parse(Upgraded), stored!.Value), $"{stored.Value}");
        }
    }

    [Fact]
    public async Task A_value_that_differs_before_and_after_the_callback_is_not_kept()
    {
        await Put("0", """{"version":1,"phone":"555","code":" a "}""");
        using var store = Open(new() { PreserveStoredValues = true });

        Assert.Matches("Contact.Code.*IJsonOnDeserialized", await Refusal(store.Collection<Contact>(Name)));
    }

    [Fact]
    public async Task A_change_in_a_callback_causes_no_warning_without_the_option()
    {
        var contacts = await Given<Contact>("""{"version":1,"phone":"555"}""");

        Assert.Equal("+47555", (await Get(contacts)).Phone);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task An_update_that_could_not_be_read_is_refused_unless_its_property_is_discarded()
    {
        const string Waiting = """{"isShipped":false,"events":[]}""";
        await Put("0", Waiting);
        using var store = Open(new() { PreserveStoredValues = true });
        using var discarding = Open(new() { PreserveStoredValues = true, DiscardedProperties = { "Events" } });

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Ship(store));

        Assert.Matches("Nothing was changed.*Parcel.Events.*DiscardedProperties", refusal.Message);
        Assert.Equal(Waiting, (await Raw.GetAsync("0", ReadConsistency.Linearizable, Cancelled))!.Value.GetRawText());
        Assert.True((await Ship(discarding)).Value.IsShipped);

        Task<Document<Parcel>> Ship(ReplicaStore of) => of.Collection<Parcel>(Name).UpdateAsync("0", parcel => parcel.Ship(), Cancelled);
    }

    [Theory]
    [InlineData(true, false, 1)]
    [InlineData(true, true, 1)]
    [InlineData(false, false, 0)]
    public async Task Other_writes_that_could_not_be_read_succeed_and_warn_once_with_the_option(bool preserves, bool inBatch, int warnings)
    {
        using var logs = new RecordingLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit, PreserveStoredValues = preserves };
        using var store = new ReplicaStore(options, logger: loggers.CreateLogger<ReplicaStore>());
        var parcels = store.Collection<Parcel>(Name);

        foreach (var (id, parcel) in new[] { ("0", new Parcel()), ("1", new Parcel().Ship()), ("2", new Parcel().Ship()) })
        {
            Task write = inBatch
                ? store.CreateBatch().Add(parcels, id, parcel).ExecuteAsync(cancellationToken: Cancelled)
                : parcels.AddAsync(id, parcel, cancellationToken: Cancelled);
            await write;
        }

        Assert.Equal(3, await parcels.Query().CountAsync(Cancelled));
        Assert.Equal(warnings, Regex.Count(logs.Text, "cannot be read as Parcel"));
        Assert.Equal(warnings, Regex.Count(logs.Text, "'1'.*Parcel.Events"));
    }

    private static async Task<T> Get<T>(ReplicaCollection<T> collection)
        where T : notnull => (await collection.GetAsync("0", ReadConsistency.Linearizable, Cancelled))!.Value;

    private static async Task<string> Refusal<T>(ReplicaCollection<T> collection)
        where T : notnull => (await Assert.ThrowsAsync<UnreadableDocumentException>(() => Get(collection))).Message;

    private ReplicaStore Open(ReplicaStoreOptions options)
    {
        options.Nodes = Nodes;
        options.Timeout = Eventually.Limit;
        return new(options);
    }

    internal sealed class Wallet
    {
        public Guid Id { get; } = Guid.NewGuid();

        public string Currency { get; } = "EUR";
    }

    internal sealed class Contact : IJsonOnDeserialized
    {
        public int Version { get; set; } = 2;

        public string Phone { get; set; } = "";

        public string Code { get; set => field = value.Trim(); } = "";

        public List<Contact> Others { get; set; } = [];

        public void OnDeserialized()
        {
            Phone = Version == 1 ? $"+47{Phone}" : Phone;
            Version = 2;
        }
    }

    internal sealed class Parcel
    {
        private readonly List<string> _events = [];

        public bool IsShipped { get; private set; }

        public IReadOnlyCollection<string> Events => _events.AsReadOnly();

        public Parcel Ship()
        {
            IsShipped = true;
            _events.Add("shipped");
            return this;
        }
    }

    internal sealed class Bill
    {
        public List<string> Events { get; private set; } = [];

        public List<Bill> Parts { get; set; } = [];
    }

    internal sealed class Entry
    {
        private readonly long _created = DateTime.UtcNow.Ticks;
        private readonly List<int> _lines = [];
        private readonly List<int> _hidden = [];

        public Entry()
        {
            Lines = _lines.AsReadOnly();
            Shown = _hidden.AsReadOnly();
        }

        [JsonInclude]
        public IReadOnlyList<int> Lines { get; }

        public IReadOnlyList<int> Shown { get; }

        [JsonInclude]
        public string Stamp => $"{_created}";

        public SortedDictionary<string, Wallet> Wallets { get; } = [];

        public string? Code { get; set => field = value?.Trim(); }

        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<string> Roles { get; } = ["user"];

        public long Key => _created;

        public int Count { get; set; }

        public SortedSet<int> Sizes { get; set; } = [];

        public DateTimeOffset At { get; set; }

        public int Twice => Count * 2;
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Wallet))]
    [JsonSerializable(typeof(Contact))]
    private sealed partial class WalletJson : JsonSerializerContext;
}
