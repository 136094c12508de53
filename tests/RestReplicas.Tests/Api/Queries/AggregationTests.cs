using System.Numerics;
using FsCheck;
using FsCheck.Fluent;
using RestReplicas.Model.Aggregations;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Replication.Pending;
using RestReplicas.Tests.ReferenceModel.Generated;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Api.Queries;

public class AggregationTests(AggregationTests.SmallMemoryNode fixture) : IClassFixture<AggregationTests.SmallMemoryNode>
{
    private static readonly string[] Values =
    [
        "0.1", "0.2", "0.20", "1e-7", "-3", "10", "1E+1", "10.0", "12345678901234567.25", "123456789012345678901234567890", "1e400", "\"10\"", "\"é\"", "null", "true", "false", "[1]", "{}",
        "\"2026-12-22\"", "\"2026-12-22T23:30:00-05:00\"", "\"2026-11\"", "\"20261222\"", "\"2026-1\"",
    ];

    private static readonly (string Text, int? TimeLength)[] Groups = [("a", null), ("b", null), ("b", 4), ("a", 7), ("b", 10)];

    private WebNode Node => fixture.Node;

    [Theory, Tier(Tier.Full)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Aggregation_pages_add_up_to_the_totals_of_the_reference_implementation(bool isIndexed)
    {
        using var world = new StoreWorld();
        var bodies = from a in Gen.Elements(Values) from b in Gen.Elements(Values) from c in Gen.Elements("10", "\"10\"", "false", "9") from shape in Gen.Choose(0, 7) select (a, b, c, shape);
        var documents = bodies.Draw(200).Select(d => "{" + string.Join(',', new[] { $"\"a\":{d.a}", $"\"b\":{d.b}", $"\"c\":{d.c}" }.Where((_, i) => (d.shape & (1 << i)) != 0)) + "}").ToList();
        await world.RunAll([.. documents.Select((body, i) => StoreWorld.Put($"d{i:D3}", body)), .. isIndexed ? [new Command(null, [new Change.PutIndex("things", "i", "c")])] : Array.Empty<Command>()]);
        await Eventually.Holds(() => world.Reader.Indexes("things").Indexes.All(i => i.Progress is null));

        Prop.ForAll(
            (from groups in Gen.Elements(Groups).ArrayOf(2) from many in Gen.Choose(0, 2) from rows in Gen.Choose(1, 250) from filter in Gen.Elements("", "", "10", "false") select (groups: groups.Take(many).DistinctBy(g => g.Text).ToList(), rows, filter)).ToArbitrary(),
            tried =>
            {
                var expected = new SortedDictionary<string, (long Count, BigInteger Sum, long Numbers)>(StringComparer.Ordinal);
                var condition = new UrlCondition("c", "eq", tried.filter);
                foreach (var body in documents.Where(body => tried.filter.Length == 0 || condition.Holds(SampleDocument.Parse("", body))))
                {
                    using var json = JsonDocument.Parse(body);
                    var key = string.Join(" | ", tried.groups.Select(g => GroupOf(json.RootElement, g.Text, g.TimeLength)));
                    var number = json.RootElement.TryGetProperty("a", out var a) && a.ValueKind == JsonValueKind.Number && a.GetRawText() != "1e400" ? Billionths(a.GetRawText()) : (BigInteger?)null;
                    var before = expected.GetValueOrDefault(key);
                    expected[key] = (before.Count + 1, before.Sum + (number ?? 0), before.Numbers + (number is null ? 0 : 1));
                }

                Assert.Equal(expected, Walk(world, tried.groups, tried.filter, tried.rows));
            })
        .CheckWithSeed(200);
    }

    [Fact]
    public async Task An_aggregation_returns_count_sum_min_and_max_grouped_by_month_and_field()
    {
        string[] nights =
        [
            """{"date":"2026-12-30","typ":"double","price":0.1,"status":"paid"}""", """{"date":"2026-12-31T23:00:00-05:00","typ":"double","price":0.20,"status":"paid"}""",
            """{"date":"2026-12-31","typ":"double","price":"free","status":"paid"}""", """{"date":"2027-01-01","typ":"süß","price":149,"status":"paid"}""", """{"date":"2027-01-01","status":"open"}""",
        ];
        for (var i = 0; i < nights.Length; i++)
        {
            (await Node.Put($"/v1/nights/n{i}", nights[i])).Is(201);
        }

        Assert.Equal(
            """{"items":[{"by":{"date":"2026-12","typ":"double"},"count":3,"sum":{"price":0.30},"max":{"price":0.20},"skipped":{"price":1}},"""
            + """{"by":{"date":"2027-01","typ":"süß"},"count":1,"sum":{"price":149},"max":{"price":149}}],"next":null}""",
            (await Node.Get("/v1/nights/_summary?status=paid&group=date[month],typ&sum=price&max=price")).Is(200).Text);
        Assert.Equal("""{"items":[{"by":{},"count":5,"min":{"price":0.1},"skipped":{"price":2}}],"next":null}""", (await Node.Get("/v1/nights/_summary?min=price")).Is(200).Text);
        Assert.Equal("""{"items":[],"next":null}""", (await Node.Get("/v1/nights/_summary?typ=none&group=typ")).Is(200).Text);
        Assert.Matches("^list;.*\"5 documents read, without an index\"$", (await Node.Get("/v1/nights/_summary?group=.updatedAt[year]"))["Server-Timing"]);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("exponents", "9e399", "9e-399")]
    [InlineData("growing", "1", "9e399")]
    public async Task A_page_of_long_totals_ends_at_a_few_megabytes_and_later_pages_have_the_rest(string collection, string a, string b)
    {
        const int Groups = 800;
        var names = Enumerable.Range(0, 8).Select(i => $"n{i}").ToList();
        await Store(collection, Enumerable.Range(0, 2 * Groups).Select(n =>
            $$"""{"g":{{n % Groups}},{{string.Join(',', names.Select(name => $"\"{name}\":{(n < Groups ? a : b)}"))}}}"""));
        var paths = string.Join(',', names);
        var url = $"/v1/{collection}/_summary?group=g&sum={paths}&min={paths}&max={paths}";

        long documents = 0;
        string? next = null;
        do
        {
            var page = (await Node.Get(next is null ? url : $"{url}&cursor={next}", QuerySteps.InParts)).Is(200);
            Assert.InRange(page.Text.Length, 0, 4 << 20);
            documents += page.Json.GetProperty("items").EnumerateArray().Sum(item => item.GetProperty("count").GetInt64());
            next = page.Json.GetProperty("next").GetString();
        }
        while (next is not null);

        Assert.Equal(2 * Groups, documents);
    }

    [Fact]
    public async Task A_document_whose_long_totals_fit_on_no_page_gets_400()
    {
        var lines = Enumerable.Range(0, 5000).Select(i => $$"""{"g":{{i}},"n":9e399}""");
        await Store("wide", [$$"""{"lines":[{{string.Join(',', lines)}}]}"""]);

        var refusal = (await Node.Get("/v1/wide/_summary?group=lines[].g&sum=lines[].n")).IsProblem(400, "invalid-request");

        Assert.Equal("group", refusal.Field("parameter"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_zeros_at_the_end_of_a_group_value_count_towards_the_size_of_a_page()
    {
        await Store("zeros", Enumerable.Range(1, 100).Select(n => $$"""{"g":{{n}}.{{new string('0', 60_000)}}}"""));

        var page = (await Node.Get("/v1/zeros/_summary?group=g", QuerySteps.InParts)).Is(200);

        Assert.InRange(page.Json.GetProperty("items").GetArrayLength(), 1, 70);
    }

    [Theory]
    [InlineData("group=a,b,c,d", "group")]
    [InlineData("group=date,date[month]", "group")]
    [InlineData("group=tags[],lines[].sku", "group")]
    [InlineData("group=date[minute]", "group")]
    [InlineData("sum=.updatedAt", "sum")]
    [InlineData("max=a..b", "max")]
    [InlineData(".sort=a", ".sort")]
    [InlineData(".limit=0", ".limit")]
    [InlineData("cursor=AAAA", "cursor")]
    public async Task An_invalid_aggregation_parameter_gets_400_naming_the_parameter(string query, string parameter) =>
        Assert.Equal(parameter, (await Node.Get($"/v1/nights/_summary?{query}")).IsProblem(400, "invalid-request").Field("parameter"));

    [Fact]
    public async Task A_document_id_that_differs_from_the_reserved_summary_route_only_in_letter_case_is_allowed()
    {
        (await Node.Put("/v1/called/_Summary", """{"a":1}""")).Is(201);

        Assert.Equal("""{"a":1}""", (await Node.Get("/v1/called/_Summary")).Is(200).Text);
    }

    private async Task Store(string collection, IEnumerable<string> documents)
    {
        var puts = documents.Select((body, n) => new Change.Put(collection, $"{n:D5}", null, Encoding.UTF8.GetBytes(body)));
        foreach (var part in puts.Chunk(20))
        {
            await Node.Node.Write(new(null, [.. part]), Acks.Majority, Eventually.Limit, Cancelled);
        }
    }

    private static TimeUnit? UnitOf(int? timeLength) =>
        timeLength switch { 4 => TimeUnit.Year, 7 => TimeUnit.Month, 10 => TimeUnit.Day, _ => null };

    private static JsonElement ValueOf(AggregationGroup group, int path)
    {
        using var text = new MemoryStream();
        using var json = new Utf8JsonWriter(text);
        group.WriteValue(path, json);
        json.Flush();
        return JsonElement.Parse(text.ToArray());
    }

    private static BigInteger Billionths(string number)
    {
        var parts = number.Split('e', 'E');
        var exponent = parts.Length == 1 ? 0 : int.Parse(parts[1], CultureInfo.InvariantCulture);
        return BigInteger.Parse($"{parts[0]}e{exponent + 9}", NumberStyles.Float, CultureInfo.InvariantCulture);
    }

    private static string GroupOf(JsonElement document, string member, int? timeLength)
    {
        var value = document.TryGetProperty(member, out var found) ? found : default;
        var text = value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
        return timeLength is { } length ? text.StartsWith("2026-", StringComparison.Ordinal) && text.Length >= length ? text[..length] : "null"
            : value.ValueKind switch
            {
                JsonValueKind.Undefined or JsonValueKind.Null or JsonValueKind.Array or JsonValueKind.Object => "null",
                JsonValueKind.Number when value.GetRawText() is "10" or "1E+1" or "10.0" => "10",
                JsonValueKind.Number when value.GetRawText() is "0.20" => "0.2",
                JsonValueKind.String => $"'{text}'",
                _ => value.GetRawText(),
            };
    }

    private static SortedDictionary<string, (long Count, BigInteger Sum, long Numbers)> Walk(StoreWorld world, List<(string Text, int? TimeLength)> by, string filter, int rows)
    {
        var total = new SortedDictionary<string, (long Count, BigInteger Sum, long Numbers)>(StringComparer.Ordinal);
        QueryPosition? after = null;
        do
        {
            var query = new DocumentQuery("things", filter.Length == 0 ? [] : [UrlFilter.Parse("c", filter, FilterRules.OfQuery, out _)!], new([]), after) { Limits = new(1, rows, long.MaxValue) };
            var page = world.Reader.Aggregate(query, () => new Aggregation([.. by.Select(g => new GroupPath(FieldPath.Of(g.Text), UnitOf(g.TimeLength)))], [FieldPath.Of("a")]), TestContext.Current.CancellationToken).Result;
            foreach (var group in page.Aggregation.Groups)
            {
                var key = string.Join(" | ", by.Zip(by.Select((_, path) => ValueOf(group, path)), (g, value) => g.TimeLength is not null && value.ValueKind == JsonValueKind.String ? value.GetString() : GroupOf(JsonSerializer.SerializeToElement(new { v = value }), "v", null)));
                var before = total.GetValueOrDefault(key);
                total[key] = (before.Count + group.Count, before.Sum + Billionths(group.Numbers[0].Sum), before.Numbers + group.Numbers[0].Count);
            }

            after = page.Next;
        }
        while (after is not null);

        return total;
    }

    public sealed class SmallMemoryNode : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings => [("Reads:GroupBytes", "1")];
    }
}
