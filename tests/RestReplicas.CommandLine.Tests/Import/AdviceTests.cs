using RestReplicas.Configuration;
using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>The options that import advises can be pasted, and do what the advice says.</summary>
public sealed class AdviceTests
{
    [Fact]
    public void A_column_with_both_decimal_signs_needs_the_option_for_its_sign()
    {
        var table = "price;weight\n1.5;2.25\n2,25;1.5\n3,125;7.5\n"u8.ToArray();
        var asNumbers = new InputOptions { Types = new Dictionary<string, ColumnKind> { ["price"] = ColumnKind.Number } };

        Assert.Contains("--decimal comma", ImportReader.ErrorMessage("x.csv", table, asNumbers), StringComparison.Ordinal);

        var documents = ImportReader.Documents("x.csv", table, asNumbers with { Decimal = NumberReader.Comma });
        Assert.Equal(["""{"price":1.5,"weight":2.25}""", """{"price":2.25,"weight":1.5}""", """{"price":3.125,"weight":7.5}"""], documents);
    }

    [Theory]
    [InlineData("date d'achat")]
    [InlineData("$HOME `id` *")]
    [InlineData("prix (€)")]
    public async Task A_shell_reads_an_advised_type_as_one_argument(string column)
    {
        Needs.Unix("sh");
        var description = ImportReader.Description("x.csv", $"n;{column}\n1;20240131\n2;20240201\n");

        var advice = Regex.Match(description, @"--type (.*)\)$", RegexOptions.Multiline);

        Assert.True(advice.Success, description);
        Assert.Equal($"[{column}=date]", await PrintArguments(advice.Groups[1].Value));
    }

    [Fact]
    public async Task A_shell_reads_each_quoted_word_as_it_was()
    {
        Needs.Unix("sh");
        const string Characters = "a1 '\"\\$`!*?~#&|;<>()[]{}=,@-é";
        var random = new Random(1);
        var words = Enumerable.Range(0, 300).Select(_ => new string(random.GetItems(Characters.AsSpan(), random.Next(5)))).ToList();

        var printed = await PrintArguments(string.Join(' ', words.Select(word => ShellWord.Of(word, ShellKind.Posix))));

        Assert.Equal(string.Concat(words.Select(word => $"[{word}]")), printed);
    }

    private static Task<string> PrintArguments(string arguments) => Cli.Output(["sh", "-c", $"printf '[%s]' {arguments}"]);
}
