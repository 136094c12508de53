using System.Text.Json.Schema;
using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

public class GeneratedSchemaTests
{
    private static readonly Order Example = new(
        Guid.Parse("123e4567-e89b-42d3-a456-426614174000"),
        new DateTimeOffset(2030, 12, 31, 18, 30, 0, TimeSpan.FromHours(1)),
        new DateOnly(2030, 1, 1),
        TimeSpan.FromMinutes(90),
        19.99m,
        State.Open,
        [new Card("4242"), new Voucher(5)],
        new() { ["a"] = [1, 2] },
        Previous: null);

    [JsonConverter(typeof(JsonStringEnumConverter<State>))]
    private enum State
    {
        Open,
        Closed,
    }

    [Fact]
    public void Schemas_generated_by_Zod_accept_and_reject_the_same_values_as_Zod()
    {
        using var file = typeof(GeneratedSchemaTests).Assembly.GetManifestResourceStream("zod-samples.json")!;
        using var samples = JsonDocument.Parse(file);

        Assert.All(samples.RootElement.GetProperty("samples").EnumerateArray(), sample =>
        {
            var schema = Compile(sample.GetProperty("schema").GetRawText());
            Assert.All(schema.UnknownKeywords, keyword => Assert.StartsWith("format ", keyword, StringComparison.Ordinal));
            Assert.NotEmpty(sample.GetProperty("valid").EnumerateArray());
            Assert.All(sample.GetProperty("valid").EnumerateArray(), value => Assert.Empty(schema.Errors(value.GetRawText())));
            Assert.All(sample.GetProperty("invalid").EnumerateArray(), value => Assert.NotEmpty(schema.Errors(value.GetRawText())));
        });
    }

    [Theory]
    [InlineData(JsonSerializerDefaults.General)]
    [InlineData(JsonSerializerDefaults.Web)]
    [InlineData(JsonSerializerDefaults.Strict)]
    public void A_schema_from_JsonSchemaExporter_accepts_the_output_of_JsonSerializer(JsonSerializerDefaults defaults)
    {
        var options = new JsonSerializerOptions(defaults) { TypeInfoResolver = JsonSerializerOptions.Default.TypeInfoResolver };
        var schema = Compile(options.GetJsonSchemaAsNode(typeof(Order)).ToJsonString());

        Assert.All(schema.UnknownKeywords, keyword => Assert.StartsWith("format ", keyword, StringComparison.Ordinal));
        Assert.Empty(schema.Errors(JsonSerializer.Serialize(Example with { Previous = Example with { Previous = Example } }, options)));
    }

    [Theory]
    [InlineData("123e4567-", "", "#/previous/id")]
    [InlineData("+01:00", "", "#/previous/placed")]
    [InlineData("2030-01-01", "2030-02-30", "#/previous/due")]
    [InlineData("01:30:00", "90 minutes", "#/previous/window")]
    [InlineData("19.99", "\"much\"", "#/previous/total")]
    [InlineData("Open", "Lost", "#/previous/state")]
    [InlineData("\"4242\"", "4242", "#/previous/payments/0/number")]
    [InlineData("voucher", "cash", "#/previous/payments/1/$type")]
    [InlineData("[1,2]", "[1,2.5]", "#/previous/counts/a/1")]
    public void A_schema_from_JsonSchemaExporter_reports_the_pointer_of_an_invalid_value(string right, string wrong, string place)
    {
        var schema = Compile(JsonSerializerOptions.Web.GetJsonSchemaAsNode(typeof(Order)).ToJsonString());
        var order = JsonSerializer.Serialize(Example, JsonSerializerOptions.Web);

        var document = order.Replace("null", order.Replace(right, wrong, StringComparison.Ordinal), StringComparison.Ordinal);

        Assert.Equal(place, Assert.Single(schema.Errors(document)).Pointer);
    }

    private sealed record Order(
        Guid Id,
        DateTimeOffset Placed,
        DateOnly Due,
        TimeSpan Window,
        decimal Total,
        State State,
        List<Payment> Payments,
        Dictionary<string, int[]> Counts,
        Order? Previous);

    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Voucher), "voucher")]
    private abstract record Payment;

    private sealed record Card(string Number) : Payment;

    private sealed record Voucher(int Amount) : Payment;
}
