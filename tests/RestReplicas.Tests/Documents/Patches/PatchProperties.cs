using FsCheck;
using FsCheck.Fluent;
using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Documents.Patches;

/// <summary>What holds for every document and every patch. A failure prints the seed that replays it.</summary>
[Tier(Tier.Full)]
public class PatchProperties
{
    private static readonly DocumentOptions Small = new() { MaxBytes = 2048, MaxDepth = 6 };

    /// <summary>Few names, so that patches meet what is there.</summary>
    private static readonly Gen<string> Names = Gen.Elements("a", "b", "", "~", "/", "0", "01", "-", "é", "😀", "\"", "\n");

    private static readonly Gen<string> Scalars = Gen.Elements(
        "0", "-0", "1", "1.0", "1e400", "12e-1", "null", "true", "false", "\"\"", "\"\\u00e9\\n\"", "123456789012345678901234567890");

    /// <summary>Numbers whose sums fit in a decimal.</summary>
    private static readonly Gen<string> Numbers =
        from sign in Gen.Elements("", "-")
        from whole in Gen.Elements("0", "1", "9", "10", "999999999")
        from fraction in Gen.Elements("", ".0", ".1", ".25", ".90", ".000001")
        from exponent in Gen.Elements("", "", "e0", "e1", "E+5", "e-1", "E-05")
        select sign + whole + fraction + exponent;

    private static readonly Gen<string> Pointers = Gen.OneOf(
        from tokens in Gen.ListOf(Names, 3)
        select string.Concat(tokens.Select(t => "/" + t.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal))),
        from tokens in Gen.ListOf(Names, 1)
        select string.Concat(tokens.Select(t => "/" + t)));

    private static readonly Gen<string> Operations =
        from verb in Gen.Elements("add", "remove", "replace", "move", "copy", "test", "increment")
        from path in Pointers
        from origin in Pointers
        from value in Values(2)
        select $$"""{"op":"{{verb}}","path":{{Quote(path)}},"from":{{Quote(origin)}},"value":{{value}}}""";

    private static readonly Gen<string> Patches = Gen.OneOf(
        Objects(3),
        Gen.ListOf(Operations).Select(operations => $"[{string.Join(",", operations.Take(12))}]"));

    [Fact]
    public void Any_patch_deterministically_gives_a_valid_document_or_an_error() => Check(Objects(4), Patches, (document, patch) =>
    {
        var (read, fault) = Patch.Read(Encoding.UTF8.GetBytes(patch), "", Small);
        if (read is null)
        {
            return fault is not null;
        }

        var bytes = Encoding.UTF8.GetBytes(document);
        var first = read.Apply(bytes, Small, Collations.Newest, Patched.Limitless);
        var second = read.Apply(bytes, Small, Collations.Newest, Patched.Limitless);
        return first.Body is null
            ? first.Fault is not null && first.Fault == second.Fault
            : first.Body.AsSpan().SequenceEqual(second.Body) && DocumentValidator.FindFault(first.Body, Small.MaxDepth) is null && first.Body.Length <= Small.MaxBytes;
    });

    [Fact]
    public void The_size_and_depth_of_a_merge_patch_result_match_its_serialized_form() => Check(Objects(3), Objects(3), (one, other) =>
    {
        var merged = MergePatch.Apply(Parse(one), Parse(other), Patched.Limitless);
        var again = EditableValue.Of(merged.ToBytes());
        return merged.ToBytes().Length == merged.Size && again.Depth == merged.Depth && JsonEquality.AreEqual(merged.ToBytes(), again.Text.Span);
    });

    [Fact]
    public void The_size_and_depth_of_a_JSON_Patch_result_match_its_serialized_form() => Check(Objects(4), Patches, (document, patch) =>
    {
        var read = Patch.Read(Encoding.UTF8.GetBytes(patch), "", Small).Patch as Patch.Operations;
        var edited = new JsonPatchApplier(1 << 20, 64, Patched.Limitless).Apply(Parse(document), read?.Made ?? []).Result;
        return edited is null || (edited.ToBytes() is var bytes && bytes.Length == edited.Size && EditableValue.Of(bytes).Depth == edited.Depth);
    });

    [Fact]
    public void A_merge_patch_is_idempotent() => Check(Objects(3), Objects(3), (document, patch) =>
    {
        var once = MergePatch.Apply(Parse(document), Parse(patch), Patched.Limitless);
        return JsonEquality.AreEqual(once.ToBytes(), MergePatch.Apply(once, Parse(patch), Patched.Limitless).ToBytes());
    });

    [Fact]
    public void A_value_added_at_a_JSON_pointer_passes_a_test_operation_at_that_pointer() => Check(Objects(3), Names, (document, name) =>
    {
        var pointer = "/" + name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
        var (operations, _) = JsonPatch.Read(
            Patched.Bytes($$"""[{"op":"add","path":{{Quote(pointer)}},"value":{{document}}},{"op":"test","path":{{Quote(pointer)}},"value":{{document}}}]"""), "", most: 2);
        return new JsonPatchApplier(1 << 20, 64, Patched.Limitless).Apply(Parse(document), operations).Fault is null;
    });

    [Fact]
    public void An_increment_gives_the_same_result_as_decimal_addition() => Check(Numbers, Numbers, (number, amount) =>
    {
        var sum = decimal.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture)
            + decimal.Parse(amount, NumberStyles.Float, CultureInfo.InvariantCulture);
        var patched = Patched.Apply($$"""{"n":{{number}}}""", $$"""[{"op":"increment","path":"/n","value":{{amount}}}]""").Result;
        return JsonElement.Parse(patched!).GetProperty("n").GetDecimal() == sum;
    });

    [Fact]
    public void Any_string_either_round_trips_as_a_JSON_pointer_or_is_refused() => Prop.ForAll(ArbMap.Default.ArbFor<string>(), text =>
    {
        var pointer = JsonPointer.Parse(text ?? "");
        return pointer is null || string.Concat(pointer.Tokens.Select(
            t => "/" + t.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal))) == pointer.Text;
    }).CheckWithSeed(100);

    [Fact]
    public void Parsing_arbitrary_bytes_as_a_patch_gives_a_patch_or_an_error() => Prop.ForAll(ArbMap.Default.ArbFor<byte[]>(), bytes =>
    {
        byte[] body = [(byte)'[', .. bytes ?? [], (byte)']'];
        return DocumentValidator.FindFault(body, 66, anyRoot: true) is not null || Patch.Read(body, "", Small) is ({ }, _) or (_, { });
    }).CheckWithSeed(100);

    private static void Check(Gen<string> ones, Gen<string> others, Func<string, string, bool> holds) =>
        Prop.ForAll(Arb.From(ones), Arb.From(others), holds).CheckWithSeed(1000);

    private static Gen<string> Values(int depth) => depth == 0
        ? Scalars
        : Gen.OneOf(Scalars, Objects(depth), Gen.ListOf(Values(depth - 1)).Select(items => $"[ {string.Join(" , ", items.Take(4))} ]"));

    private static Gen<string> Objects(int depth) =>
        from names in Gen.ListOf(Names)
        from values in Gen.ListOf(Values(depth - 1), 4)
        select $"{{ {string.Join(" , ", names.Distinct().Zip(values, (name, value) => $"{Quote(name)} : {value}"))} }}";

    private static string Quote(string text) => System.Text.Json.JsonSerializer.Serialize(text);

    private static EditableValue Parse(string json) => EditableValue.Of(Encoding.UTF8.GetBytes(json));
}
