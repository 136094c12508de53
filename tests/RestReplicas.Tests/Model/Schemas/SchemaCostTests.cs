using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas;
using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

/// <summary>Schemas and documents that are made to take time, memory or stack.</summary>
public class SchemaCostTests
{
    private const long MaxAllocatedBytes = 128L * 1024 * 1024;

    /// <summary>A tenth of the default, which keeps the tests quick.</summary>
    private const long Budget = CompiledSchema.DefaultBudget / 10;

    private const string Booking = """
        {"type":"object","additionalProperties":false,"required":["id","room","email","nights","price"],"properties":{
          "id":{"type":"string","format":"uuid"},"room":{"type":"integer","minimum":1},"email":{"type":"string","format":"email"},
          "nights":{"type":"array","items":{"type":"string","format":"date"},"uniqueItems":true},"status":{"enum":["booked","paid"]},
          "price":{"type":"number","multipleOf":0.01},"note":{"anyOf":[{"type":"string","pattern":"^[^<>]*$"},{"type":"null"}]}}}
        """;

    private const string OneBooking = """
        {"id":"123e4567-e89b-42d3-a456-426614174000","room":7,"email":"ada@example.com","nights":["2030-01-01","2030-01-02"],
         "status":"paid","price":19.99,"note":"Späte Anreise"}
        """;

    private static readonly Dictionary<string, Func<(string Schema, string Document)>> CostlyChecks = new()
    {
        ["many active states"] = () => ("""{"pattern":"a.{5000}b"}""", $"\"{Repeat("a", 100_000)}\""),
        ["many lookaheads"] = () => ($$"""{"pattern":"{{Repeat("(?=.{50}b)", 28)}}"}""", $"\"{Repeat("é", 100_000)}\""),
        ["many patterns for names"] = () => ($$"""{"patternProperties":{{{Join(2_000, n => $"\"x{n}\":true")}}} }""", Members(10_000)),
        ["doubling allOf"] = () => (Doubling("allOf", last: "true"), "1"),
        ["doubling anyOf"] = () => (Doubling("anyOf", last: "false"), "1"),
        ["doubling with depth"] = () => ("""{"items":{"allOf":[{"$ref":"#"},{"$ref":"#"}]}}""", Nested(60)),
        ["repeated uniqueItems"] = () => (AllOf(1_000, """{"uniqueItems":true}"""), $"[{Join(20_000, n => $"{n}")}]"),
        ["repeated sorting"] = () => (AllOf(1_000, """{"not":{"const":{}}}"""), Members(10_000)),
        ["repeated division"] = () => (AllOf(1_000, """{"multipleOf":7}"""), Repeat("7", 100_000)),
        ["long exponents"] = () => ("""{"uniqueItems":true}""", $"[1,1e{Repeat("9", 100_000)}]"),
        ["a deep document"] = () => ("""{"items":{"$ref":"#"}}""", Nested(100_000)),
        ["a deep comparison"] = () => ("""{"const":[]}""", Nested(100_000)),
    };

    private static readonly Dictionary<string, Func<string>> CostlySchemas = new()
    {
        ["too long"] = () => $$"""{"title":"{{Repeat("a", CompiledSchema.MaxBytes)}}"}""",
        ["deep not"] = () => Repeat("""{"not":""", 20_000) + "true" + Repeat("}", 20_000),
        ["deep const"] = () => $$"""{"const":{{Nested(100_000)}}}""",
        ["deep groups"] = () => $$"""{"pattern":"{{Repeat("(", 100_000)}}"}""",
        ["repeated nothing"] = () => """{"pattern":"((){999999999}){999999999}"}""",
        ["many large patterns"] = () => $$"""{"allOf":[{{Join(1_000, n => $$"""{"pattern":"{{n}}a{50000}"}""")}}]}""",
        ["many large classes"] = () => $$"""{"pattern":"{{Repeat(@"[\\p{L}1]", 50_000)}}"}""",
    };

    public static TheoryData<string> CostlyCheckNames => [.. CostlyChecks.Keys];

    public static TheoryData<string> CostlySchemaNames => [.. CostlySchemas.Keys];

    [Theory]
    [MemberData(nameof(CostlyCheckNames))]
    public void An_expensive_validation_stops_with_TooCostly_and_bounded_allocations(string name)
    {
        var (text, document) = CostlyChecks[name]();
        var schema = Compile(text);

        var allocated = Allocated(() => Assert.IsType<ValidationResult.TooCostly>(schema.Validate(document, Budget)));

        Assert.InRange(allocated, 0, MaxAllocatedBytes / 10);
    }

    [Theory]
    [MemberData(nameof(CostlySchemaNames))]
    public void A_schema_too_expensive_to_compile_is_refused_with_bounded_allocations(string name)
    {
        var text = CostlySchemas[name]();

        Assert.InRange(Allocated(() => Refusal(text)), 0, MaxAllocatedBytes);
    }

    [Fact]
    public void A_schema_with_thousands_of_ordinary_regex_patterns_compiles()
    {
        var schema = Compile($$"""{"properties":{{{Join(3_000, n => $$""" "m{{n}}":{"pattern":"^{{n}}-[a-z]{2,20}$"}""")}}} }""");

        Assert.Equal("#/m2999", Assert.Single(schema.Errors("""{"m0":"0-ab","m2998":"2998-ab","m2999":"2999-a"}""")).Pointer);
    }

    [Fact]
    public void A_catastrophic_backtracking_pattern_is_evaluated_within_the_budget() =>
        Assert.False(Compile("""{"pattern":"^(?=a)(a+)+$"}""").Accepts($"\"{Repeat("a", 50_000)}!\""));

    [Fact, Tier(Tier.Full)]
    public void UniqueItems_validates_an_array_of_a_hundred_thousand_items() =>
        Assert.False(Compile("""{"uniqueItems":true}""").Accepts($"[{Join(100_000, n => $"[{n % 99_999}]")}]"));

    [Fact]
    public void Validating_a_typical_1_MiB_document_takes_less_than_a_quarter_of_the_budget()
    {
        var document = $"[{Join(1024 * 1024 / OneBooking.Length, _ => OneBooking)}]";

        Assert.IsType<ValidationResult.Valid>(Compile($$"""{"items":{{Booking}}}""").Validate(document, CompiledSchema.DefaultBudget / 4));
    }

    [Fact]
    public void A_typical_document_validates_within_the_small_work_budget_on_many_threads_concurrently()
    {
        var schema = Compile(Booking);

        Parallel.For(0, 2_000, _ => Assert.IsType<ValidationResult.Valid>(schema.Validate(OneBooking, WorkBudget.QuickUnits)));
    }

    [Fact]
    public void A_document_of_maximum_depth_validates_against_a_recursive_union_even_if_its_type_field_comes_last()
    {
        var alternatives = Join(3, kind => $$"""{"properties":{"child":{"$ref":"#"},"kind":{"const":{{kind}}} } }""");
        var document = Repeat("""{"child":""", 511) + "{}" + Repeat(""","kind":2}""", 511);

        Assert.True(Compile($$"""{"anyOf":[{{alternatives}}]}""").Accepts(document));
    }

    [Fact]
    public void Validating_a_deep_document_on_a_small_stack_returns_TooCostly_instead_of_overflowing()
    {
        var schema = Compile("""{"contains":{"anyOf":[{"$ref":"#"}]}}""");
        ValidationResult? result = null;
        var thread = new Thread(() => result = schema.Validate(Nested(5_000)), maxStackSize: 256 * 1024);

        thread.Start();
        thread.Join();

        Assert.IsType<ValidationResult.TooCostly>(result);
    }

    [Fact]
    public void A_document_is_reported_as_invalid_even_if_collecting_its_errors_exceeds_the_budget()
    {
        // The first pass takes more than half of the budget to reach the last item.
        var schema = Compile($$"""{"items":{{AllOf(800, """{"minLength":1}""")}}}""");

        var result = schema.Validate($"[\"{Repeat("a", 100_000)}\",\"\"]");

        Assert.Equal("#", Assert.Single(Assert.IsType<ValidationResult.Invalid>(result).Errors).Pointer);
    }

    private static string Nested(int depth) => Repeat("[", depth) + Repeat("]", depth);

    private static string Members(int count) => $"{{{Join(count, n => $"\"m{n}\":0")}}}";

    private static string AllOf(int count, string schema) => $$"""{"allOf":[{{Join(count, _ => schema)}}]}""";

    /// <summary>Each of 60 definitions refers to the next one twice.</summary>
    private static string Doubling(string keyword, string last)
    {
        var definitions = Join(60, n => $$""" "{{n}}":{"{{keyword}}":[{"$ref":"#/$defs/{{n + 1}}"},{"$ref":"#/$defs/{{n + 1}}"}]}""");
        return $$"""{"$ref":"#/$defs/0","$defs":{{{definitions}},"60":{{last}}} }""";
    }

    private static long Allocated(Action action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
