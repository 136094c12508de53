using RestReplicas.Model.Indexes;

namespace RestReplicas.Tests.Storage.Constraints;

public sealed class UniqueKeyTests
{
    /// <summary>
    /// Every node computes the keys of a document when it applies an entry, and files store them. If this test fails, mend the code: with
    /// other keys, nodes of two releases would accept different writes, and stored unique entries would never be released.
    /// </summary>
    [Fact]
    public void The_encoding_of_unique_index_keys_never_changes()
    {
        using var file = new StreamReader(typeof(UniqueKeyTests).Assembly.GetManifestResourceStream("UniqueKeys.tsv")!);
        var examples = file.ReadToEnd().Split('\n').Where(line => line is [not '#', ..]).ToList();

        Assert.NotEmpty(examples);
        Assert.All(examples, example =>
        {
            var columns = example.Split('\t');
            var definition = UniqueDefinition.Parse($"{columns[0]}\n{columns[1].Trim('-')}\n{columns[2].Trim('-')}")!;
            var keys = definition.KeysOf(Encoding.UTF8.GetBytes(columns[3]))!;
            Assert.Equal(columns[4].Trim('-'), string.Join(' ', keys.Select(key => Convert.ToHexStringLower(key.ToBytes()))));
        });
    }
}
