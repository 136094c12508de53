using RestReplicas.Client;
using RestReplicas.Clients.Tests.DotNet.Queries;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>Stored values that the program's own constructors and converters refuse.</summary>
[Collection(OutsideClients.Name)]
public sealed partial class RefusedValueTests(ServedCluster cluster) : OlderDocumentTest(cluster)
{
    private const string NoAddress = "throws ArgumentException: \"no address\".";

    private enum State
    {
        Open,
        Paid,
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_constructor_that_refuses_the_programs_own_value_is_reported_with_the_property(bool preserves)
    {
        var error = await ReadOwnThenDiscard(new Member(), "Member.Mail", preserves);

        Assert.EndsWith($"Reading Member.Mail at 'mail' {NoAddress} {Advice("Member.Mail")}", error.Message, StringComparison.Ordinal);
        Assert.Equal("no address", Assert.IsType<ArgumentException>(error.InnerException).Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_constructor_that_refuses_null_for_an_ignored_property_is_reported_with_the_property(bool preserves)
    {
        var error = await ReadOwnThenDiscard(new Customer(), "Customer.Home", preserves);

        Assert.Contains("Reading Customer.Home at 'home' throws ArgumentNullException", error.Message, StringComparison.Ordinal);
        Assert.Equal("street", Assert.IsType<ArgumentNullException>(error.InnerException).ParamName);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_converter_that_only_writes_is_reported_with_the_field(bool preserves)
    {
        var error = await ReadOwnThenDiscard(new Invoice(), "Invoice.Total", preserves);

        Assert.Contains("$.total", error.Message, StringComparison.Ordinal);
        Assert.IsType<NotSupportedException>(error.InnerException);
    }

    [Fact]
    public async Task A_discarded_enum_with_an_unknown_name_has_its_initial_value_and_an_update_stores_that()
    {
        var strict = await Given<Payment>("""{"state":"Paid"}""", """{"state":"Refunded"}""");
        using var discarding = Open(preserves: true, "Payment.State");
        var payments = discarding.Collection<Payment>(Name);

        var error = await Assert.ThrowsAsync<UnreadableDocumentException>(() => Ids(strict.Query()));
        var read = await payments.Query().Select(payment => payment.Value.State).ToListAsync(Cancelled);
        await payments.UpdateAsync("1", same => same, Cancelled);

        Assert.Contains("$.state", error.Message, StringComparison.Ordinal);
        Assert.Equal([State.Open, State.Open], read);
        Assert.Equal("""{"state":"Open"}""", (await Stored())[1]);
    }

    [Theory]
    [InlineData("""{"members":[{"mail":{"value":"a@b"}},{"mail":{"value":""}}]}""", "Member.Mail at 'members.1.mail'", "Member.Mail")]
    [InlineData("""{"offices":{"oslo":{"value":"a@b"},"rome":{"value":""}}}""", "Club.Offices at 'offices.rome'", "Club.Offices")]
    [InlineData("""{"host":{"$type":"guest","mail":{"value":""}}}""", "Guest.Mail at 'host.mail'", "Club.Host")]
    [InlineData("""{"contact":"a@b","sender":"nobody"}""", "Club.Sender at 'sender'", null)]
    public async Task The_innermost_property_is_named_and_only_a_discard_that_works_is_advised(string json, string place, string? advised)
    {
        await Put("0", json);
        using var store = Open(preserves: false);

        var error = await Refusal(store.Collection<Club>(Name));

        var advice = advised is null ? "" : $" {Advice(advised)}";
        Assert.EndsWith($"Reading {place} {NoAddress}{advice}", error.Message, StringComparison.Ordinal);
        if (advised is not null)
        {
            using var discarding = Open(preserves: false, advised);
            Assert.NotNull(await Get(discarding.Collection<Club>(Name)));
        }
    }

    [Fact]
    public async Task A_discarded_property_is_not_blamed_for_the_same_exception_of_another()
    {
        await Put("0", """{"members":[{"mail":{"value":""}}],"sender":"nobody"}""");
        using var store = Open(preserves: false, "Member.Mail");

        Assert.Contains("Club.Sender at 'sender'", (await Refusal(store.Collection<Club>(Name))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_property_is_also_named_if_references_are_preserved()
    {
        await Put("0", """{"$id":"1","members":{"$id":"2","$values":[{"$id":"3","mail":{"$id":"4","value":""}}]}}""");
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit };
        options.SerializerOptions.ReferenceHandler = ReferenceHandler.Preserve;
        using var store = new ReplicaStore(options);

        Assert.Contains("Member.Mail at 'members.0.mail'", (await Refusal(store.Collection<Club>(Name))).Message, StringComparison.Ordinal);

        var lenient = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit, DiscardedProperties = { "Member.Mail" } };
        lenient.SerializerOptions.ReferenceHandler = ReferenceHandler.Preserve;
        using var discarding = new ReplicaStore(lenient);
        Assert.Single((await Get(discarding.Collection<Club>(Name))).Members);
    }

    [Fact]
    public async Task The_null_of_a_nullable_struct_is_not_blamed()
    {
        await Put("0", """{"spare":null,"main":"bad"}""");

        Assert.Contains("Door.Main at 'main'", (await Refusal(Store.Collection<Door>(Name))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_property_is_also_named_with_a_generated_context()
    {
        await Put("0", """{"mail":{"value":""}}""");

        var error = await Refusal(Store.Collection(Name, RefusedJson.Default.Guest));

        Assert.EndsWith($"Reading Guest.Mail at 'mail' {NoAddress}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_of_the_documents_own_constructor_keeps_its_message()
    {
        var error = await Refusal(await Given<Address>("{}"));

        var cause = Assert.IsType<ArgumentNullException>(error.InnerException);
        Assert.EndsWith($"does not fit its type: {cause.Message}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_JsonException_of_a_converter_has_the_field_in_its_path()
    {
        var error = await Refusal(await Given<Club>("""{"sender":5}"""));

        Assert.Equal("$.sender", error.Path);
        Assert.Equal("no string", Assert.IsType<JsonException>(error.InnerException).Message);
    }

    [Fact]
    public async Task An_update_that_a_constructor_would_refuse_names_the_property_and_is_not_sent()
    {
        const string Json = """{"name":"Ann","mail":{"value":"ann@example.org"}}""";
        await Put("0", Json);
        using var store = Open(preserves: true);
        var members = store.Collection<Member>(Name);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => members.UpdateAsync("0", ann => ann.Forget(), Cancelled));

        Assert.Contains($"Nothing was changed. Reading Member.Mail at 'mail' {NoAddress}", error.Message, StringComparison.Ordinal);
        Assert.IsType<ArgumentException>(error.InnerException);
        Assert.Equal(Json, (await Raw.GetAsync("0", ReadConsistency.Linearizable, Cancelled))!.Value.GetRawText());
    }

    [Fact]
    public async Task A_put_runs_no_constructor_and_a_read_runs_one()
    {
        var collection = Store.Collection<Counted>(Name);
        var counted = new Counted();

        await collection.PutAsync("0", counted, cancellationToken: Cancelled);
        Assert.Equal(0, Counted.Instances - counted.Serial);

        await Get(collection);
        Assert.Equal(1, Counted.Instances - counted.Serial);
    }

    private static string Advice(string property) =>
        $"If the value need not be kept, put \"{property}\" into the option DiscardedProperties.";

    private static async Task<T> Get<T>(ReplicaCollection<T> collection)
        where T : notnull => (await collection.GetAsync("0", ReadConsistency.Linearizable, Cancelled))!.Value;

    private static Task<UnreadableDocumentException> Refusal<T>(ReplicaCollection<T> collection)
        where T : notnull => Assert.ThrowsAsync<UnreadableDocumentException>(() => Get(collection));

    /// <summary>Writes the document, and returns the exception of its read. Checks that discarding the property helps.</summary>
    private async Task<UnreadableDocumentException> ReadOwnThenDiscard<T>(T document, string property, bool preserves)
        where T : Named
    {
        using var strict = Open(preserves);
        using var discarding = Open(preserves, property);
        document.Name = "Ann";
        await strict.Collection<T>(Name).PutAsync("0", document, cancellationToken: Cancelled);

        var error = await Refusal(strict.Collection<T>(Name));

        Assert.Equal(JsonSerializer.Serialize(document), JsonSerializer.Serialize(await Get(discarding.Collection<T>(Name))));
        Assert.Equal("Ann", (await discarding.Collection<T>(Name).UpdateAsync("0", same => same, Cancelled)).Value.Name);
        return error;
    }

    private ReplicaStore Open(bool preserves, params string[] discarded)
    {
        var options = new ReplicaStoreOptions { Nodes = Nodes, Timeout = Eventually.Limit, PreserveStoredValues = preserves };
        options.DiscardedProperties.UnionWith(discarded);
        return new(options);
    }

    internal abstract class Named
    {
        public string Name { get; set; } = "";
    }

    internal sealed class Email
    {
        public static readonly Email Empty = new();

        public Email(string value) =>
            Value = value.Contains('@', StringComparison.Ordinal) ? value : throw new ArgumentException("no address");

        private Email() => Value = "";

        public string Value { get; }
    }

    [JsonDerivedType(typeof(Guest), "guest")]
    internal abstract record Person;

    internal sealed record Guest(Email Mail) : Person;

    private sealed class Member : Named
    {
        public Email Mail { get; private set; } = Email.Empty;

        public Member Forget()
        {
            Mail = Email.Empty;
            return this;
        }
    }

    private sealed class Address(string street)
    {
        [JsonIgnore]
        public string Street { get; } = street ?? throw new ArgumentNullException(nameof(street));

        public int Length => Street.Length;
    }

    private sealed class Customer : Named
    {
        public Address Home { get; private set; } = new("Main Street");
    }

    [JsonConverter(typeof(MoneyText))]
    private sealed record Money(decimal Amount);

    private sealed class Invoice : Named
    {
        public Money Total { get; private set; } = new(5);
    }

    private sealed class Payment
    {
        [JsonConverter(typeof(JsonStringEnumConverter<State>))]
        public State State { get; private set; }
    }

    private sealed class Club
    {
        public List<Member> Members { get; set; } = [];

        public Dictionary<string, Email> Offices { get; private set; } = [];

        public Person? Host { get; private set; }

        [JsonConverter(typeof(EmailText))]
        public Email? Contact { get; set; }

        [JsonConverter(typeof(EmailText))]
        public Email? Sender { get; set; }
    }

    private sealed class Counted
    {
        public Counted()
        {
            Instances++;
            Serial = Instances;
        }

        public static int Instances { get; private set; }

        public int Serial { get; private set; }
    }

    private sealed class Door
    {
        public Code? Spare { get; private set; }

        public Code Main { get; private set; }
    }

    [JsonConverter(typeof(CodeText))]
    private readonly record struct Code;

    private sealed class CodeText : JsonConverter<Code>
    {
        public override Code Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() == "good" ? default : throw new ArgumentException("no code");

        public override void Write(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) => writer.WriteStringValue("good");
    }

    private sealed class MoneyText : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("Money is only written.");

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"EUR {value.Amount}");
    }

    private sealed class EmailText : JsonConverter<Email>
    {
        public override Email Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.String ? new(reader.GetString()!) : throw new JsonException("no string");

        public override void Write(Utf8JsonWriter writer, Email value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value);
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Guest))]
    private sealed partial class RefusedJson : JsonSerializerContext;
}
