using RestReplicas.Model.Filters;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;
using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.Model.Json;

/// <summary>The scanner beside <see cref="Utf8JsonReader"/>. Keys of indexes depend on both finding the same values.</summary>
[Tier(Tier.Full)]
public sealed class JsonScannerTests
{
    private const int Documents = 3000;

    private static readonly string[] Names = ["a", "b", "0", @"\u0061", @"a\""", "{", "é", ""];
    private static readonly string[] Characters = ["x", "xxxxxxx", @"\""", @"\\", @"\u005d", "]", "}", "[", "{", ",", ":", " ", "é"];
    private static readonly string[] Steps = ["a", "b", "0", "1", "a\"", "{", "é"];

    public static TheoryData<int> Seeds => [.. Dice.Seeds(2)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_path_leads_to_the_same_text_as_with_a_reader(int seed)
    {
        var dice = new Dice(seed);
        var found = 0;
        for (var i = 0; i < Documents; i++)
        {
            var json = Encoding.UTF8.GetBytes(Spaced(dice, ObjectOf(dice, depth: 3)));
            foreach (var path in dice.Repeat(10, 10, () => FieldPath.Of(dice.Repeat(1, 3, () => dice.Pick(Steps)))))
            {
                var expected = FindWithReader(json, path);
                Assert.Equal(expected, path.Locate(json) is { } start ? new JsonScanner(json, start).SkipValue() : null);
                var exists = FilterEvaluator.Holds([new Filter.Field(path, ValueTest.Exists)], new ListedDocument("d", default, 0, json));
                Assert.Equal(expected is not null, exists);
                found += exists ? 1 : 0;
            }
        }

        Assert.InRange(found, Documents / 2, int.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_damaged_document_has_a_key_for_every_path(int seed)
    {
        var dice = new Dice(seed);
        for (var i = 0; i < Documents; i++)
        {
            var json = Encoding.UTF8.GetBytes(ObjectOf(dice, depth: 3));
            json[dice.Below(json.Length)] = (byte)dice.Pick<char>([.. "\"\\{}[],: \0x"]);
            var cut = dice.Chance(50) ? json : json[..dice.Below(json.Length)];

            Assert.All(Steps, name => Assert.NotEmpty(ValueKey.Of(cut, FieldPath.Of(name, dice.Pick(Steps)))));
        }
    }

    private static Range? FindWithReader(byte[] json, FieldPath path)
    {
        var reader = new Utf8JsonReader(json);
        if (!path.Find(ref reader))
        {
            return null;
        }

        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return start..(int)reader.BytesConsumed;
    }

    private static string Spaced(Dice dice, string text) => dice.Pick("", "", " ", "\r\n\t") + text + dice.Pick("", "", " ", "\n");

    private static string ObjectOf(Dice dice, int depth)
    {
        var members = dice.Repeat(0, 5, () => Spaced(dice, $"\"{dice.Pick(Names)}\"") + ":" + Spaced(dice, ValueOf(dice, depth - 1)));
        return "{" + Spaced(dice, string.Join(',', members)) + "}";
    }

    private static string ValueOf(Dice dice, int depth) => dice.Below(depth == 0 ? 2 : 4) switch
    {
        0 => dice.Pick("1", "-2.5e+3", "true", "false", "null"),
        1 => $"\"{string.Concat(dice.Repeat(0, 12, () => dice.Pick(Characters)))}\"",
        2 => $"[{Spaced(dice, string.Join(',', dice.Repeat(0, 3, () => Spaced(dice, ValueOf(dice, depth - 1)))))}]",
        _ => ObjectOf(dice, depth),
    };
}
