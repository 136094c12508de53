using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Documents.Patches;

/// <summary>Many operations on an object with many fields, or on a long array.</summary>
public class WideValueTests
{
    private const int Members = 60_000;

    private static readonly string WideObject = Object(Enumerable.Range(0, Members).Select(i => $"\"f{i}\":{i}"));
    private static readonly string LongArray = $$"""{"a":[{{string.Join(',', Enumerable.Range(0, Members))}}]}""";

    [Theory]
    [InlineData("""{"op":"add","path":"/g#","value":1}""")]
    [InlineData("""{"op":"replace","path":"/f5#","value":1}""")]
    [InlineData("""{"op":"remove","path":"/f5#"}""")]
    [InlineData("""{"op":"move","from":"/f5#","path":"/g#"}""")]
    [InlineData("""{"op":"increment","path":"/f5#","value":1}""")]
    public void A_JSON_Patch_does_not_read_a_wide_object_for_each_operation(string operation) =>
        AssertLittleWork(Patched.Read($"[{Thousand(operation)}]"), WideObject);

    [Theory]
    [InlineData("""{"op":"add","path":"/a/#","value":1}""")]
    [InlineData("""{"op":"remove","path":"/a/#"}""")]
    [InlineData("""{"op":"move","from":"/a/#","path":"/a/-"}""")]
    public void A_JSON_Patch_does_not_read_a_long_array_for_each_operation(string operation) =>
        AssertLittleWork(Patched.Read($"[{Thousand(operation)}]"), LongArray);

    [Theory]
    [InlineData("$set", "\"g#\":1")]
    [InlineData("$unset", "\"f5#\":1")]
    [InlineData("$rename", "\"f5#\":\"g#\"")]
    public void An_update_does_not_read_a_wide_object_for_each_path(string name, string field) =>
        AssertLittleWork(Updated.Read($"{{\"{name}\":{{{Thousand(field)}}}}}").Update!, WideObject);

    [Fact]
    public void A_merge_patch_does_not_read_a_wide_object_for_each_field() =>
        AssertLittleWork(Patched.Read($"{{{Thousand("\"f5#\":null")}}}"), WideObject);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 16)]
    [InlineData(3, 60)]
    public void Fields_that_are_removed_and_added_again_keep_the_order_of_a_list(int seed, int fields)
    {
        var random = new Random(seed);
        var model = new OrderedDictionary<string, int>(Enumerable.Range(0, fields).Select(i => KeyValuePair.Create($"f{i}", -1)));
        var before = Text(model);
        var operations = new List<string>();
        for (var value = 0; value < 1000; value++)
        {
            var name = $"f{random.Next(60)}";
            if (random.Next(2) == 0 && model.Remove(name))
            {
                operations.Add($$"""{"op":"remove","path":"/{{name}}"}""");
            }
            else
            {
                model[name] = value;
                operations.Add($$"""{"op":"add","path":"/{{name}}","value":{{value}}}""");
            }
        }

        Assert.Equal(Text(model), Patched.Apply(before, $"[{string.Join(',', operations)}]").Result);

        static string Text(OrderedDictionary<string, int> all) => Object(all.Select(field => $"\"{field.Key}\":{field.Value}"));
    }

    [Fact]
    public void A_field_that_is_removed_from_a_wide_object_stays_in_its_copy()
    {
        var (_, fault) = Patched.Apply(
            $$"""{"a":{{Object(Enumerable.Range(0, 20).Select(i => $"\"f{i}\":{i}"))}}}""",
            """
            [{"op":"add","path":"/a/g","value":1},{"op":"copy","from":"/a","path":"/b"},{"op":"remove","path":"/a/f3"},
             {"op":"test","path":"/b/f3","value":3},{"op":"test","path":"/b/f4","value":4},{"op":"test","path":"/a/f4","value":4},
             {"op":"remove","path":"/a/f3"}]
            """);

        Assert.Equal((PatchErrorKind.NoSuchMember, 6), (fault!.Kind, fault.Operation));
    }

    private static string Object(IEnumerable<string> fields) => $"{{{string.Join(',', fields)}}}";

    private static string Thousand(string template) =>
        string.Join(',', Enumerable.Range(0, 1000).Select(i => template.Replace("#", $"{i}", StringComparison.Ordinal)));

    private static void AssertLittleWork(Patch patch, string document)
    {
        var bytes = Patched.Bytes(document);
        Assert.Null(patch.Apply(bytes, Patched.Limits, Collations.Newest, WorkBudget.OfBytes(6L * bytes.Length)).Fault);
    }
}
