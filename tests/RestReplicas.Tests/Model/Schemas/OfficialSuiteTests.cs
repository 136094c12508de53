using RestReplicas.Model.Schemas;

namespace RestReplicas.Tests.Model.Schemas;

/// <summary>
/// The cases of github.com/json-schema-org/JSON-Schema-Test-Suite, where they lie beside the clone. They are no part of this project.
/// </summary>
[Tier(Tier.Full)]
public class OfficialSuiteTests
{
    private static readonly string[] CheckedFormats = ["date", "date-time", "email", "uuid"];

    /// <summary>The reasons for leaving a schema out: what its refusal says, and what its text must contain for that to be true.</summary>
    private static readonly (string Reason, string Refusal, string Evidence)[] LeftOut =
    [
        ("unevaluated", "The keyword unevaluated", "\"unevaluated(Items|Properties)\""),
        ("dynamic reference", "The keyword $dynamic", "\"\\$dynamic(Ref|Anchor)\""),
        ("anchor", "The keyword $anchor", "\"\\$anchor\""),
        ("anchor", "refers to an anchor", "\"\\$ref\": *\"[^\"]*#\\w"),
        ("inner $id", "$id is supported only at the root", "{.*{.*\"\\$id\""),
        ("other address", "schemas are never fetched", "\"\\$ref\": *\"[^#]"),
        ("other draft", "names no supported draft", "\"\\$schema\": *\"http://localhost"),
    ];

    [Theory]
    [InlineData(
        "draft2020-12",
        false,
        "972 right, 199 unevaluated, 93 other address, 11 dynamic reference, 8 anchor, 7 inner $id, 5 other draft, 4 checked format")]
    [InlineData("draft2020-12", true, "314 right, 9 other address, 4 anchor, 4 other draft")]
    [InlineData("draft7", false, "872 right, 33 other address, 16 inner $id, 6 anchor")]
    [InlineData("draft7", true, "234 right, 8 other address")]
    public void Each_case_of_the_official_JSON_Schema_suite_passes_or_its_schema_is_refused_as_unsupported(
        string draft, bool optional, string expected)
    {
        var folder = Path.Combine(Needs.Shared("data/json-schema-tests"), draft);
        var files = optional ? OptionalFiles(folder) : Directory.GetFiles(folder);

        var outcomes = files.SelectMany(file => Run(file, draft)).ToList();

        Assert.All(outcomes, outcome => Assert.DoesNotMatch("^wrong", outcome));
        var counts = outcomes.CountBy(outcome => outcome).Select(count => $"{count.Value} {count.Key}");
        Assert.Equal(expected.Split(", ").Order(), counts.Order());
    }

    /// <summary>Without the formats that are ignored, and without content.json: contentMediaType is only an annotation.</summary>
    private static IEnumerable<string> OptionalFiles(string folder) =>
        Directory.GetFiles(Path.Combine(folder, "optional"))
            .Where(file => Path.GetFileName(file) != "content.json")
            .Concat(CheckedFormats.Select(format => Path.Combine(folder, "optional", "format", $"{format}.json")).Where(File.Exists));

    private static IEnumerable<string> Run(string file, string draft)
    {
        using var groups = JsonDocument.Parse(File.ReadAllBytes(file));
        foreach (var group in groups.RootElement.EnumerateArray())
        {
            var text = group.GetProperty("schema").GetRawText();
            if (draft == "draft7" && text.StartsWith('{') && !text.Contains("\"$schema\"", StringComparison.Ordinal))
            {
                text = text.Insert(1, text.Contains('"', StringComparison.Ordinal) ? $"{SchemaText.Draft7}," : SchemaText.Draft7);
            }

            var schema = CompiledSchema.Compile(Encoding.UTF8.GetBytes(text), out var error);
            foreach (var test in group.GetProperty("tests").EnumerateArray())
            {
                var outcome = schema is null ? FindReason(text, error!) : Judge(schema, test);
                yield return outcome ?? $"wrong: {Path.GetFileName(file)}, {group.GetProperty("description")}, {test} {error}";
            }
        }
    }

    private static string? FindReason(string schema, SchemaError error) =>
        LeftOut.Where(entry => error.Detail.Contains(entry.Refusal, StringComparison.Ordinal))
            .Where(entry => Regex.IsMatch(schema, entry.Evidence, RegexOptions.Singleline))
            .Select(entry => entry.Reason)
            .FirstOrDefault();

    private static string? Judge(CompiledSchema schema, JsonElement test)
    {
        if (schema.Accepts(test.GetProperty("data").GetRawText()) == test.GetProperty("valid").GetBoolean())
        {
            return "right";
        }

        // By default, draft 2020-12 checks no format.
        var description = test.GetProperty("description").GetString();
        var isCheckedHere = CheckedFormats.Any(format => description == $"invalid {format} string is only an annotation by default");
        return isCheckedHere ? "checked format" : null;
    }
}
