namespace RestReplicas.Benchmarks.Lists;

/// <summary>
/// A list to ask for. Documents have <c>group</c> (100 to a group), <c>total</c> (each another), the same again without an index,
/// <c>status</c> and <c>name</c>.
/// </summary>
/// <param name="Word">How the table calls it.</param>
/// <param name="Ask">The query string, for the number of documents and something to choose by.</param>
internal sealed record Question(string Word, Func<int, int, string> Ask)
{
    private const int GroupSize = 100;

    public static readonly IReadOnlyList<Question> All =
    [
        new("100 that equal, by index", (n, i) => Format($"group=g{i % (n / GroupSize)}&limit=100")),
        new("first 100 sorted, by index", (_, _) => "sort=-total&limit=100"),
        new("100 from somewhere sorted, by index", (n, i) => Format($"total[gte]={i * 7919 % n}&sort=total&limit=100")),
        new("100 that equal, sorted, by index", (n, i) => Format($"group=g{i % (n / GroupSize)}&sort=-total&limit=100")),
        new("last 20 of a rare status, by index on both", (_, _) => "status=open&sort=-total&limit=20"),
        new("last 20 of a frequent status, by index on both", (_, _) => "status=paid&sort=-total&limit=20"),
        new("first 100 sorted up and down, by index on both", (_, _) => "sort=status,-total&limit=100"),
        new("part of a text, in the keys of an index", (n, i) => Format($"name[like]=order%20{i * 7919 % n:D8}")),
        new("100 that equal, without", (n, i) => Format($"plainGroup=g{i % (n / GroupSize)}&limit=100")),
        new("first 100 sorted, without", (_, _) => "sort=-plainTotal&limit=100"),
    ];

    public static string Document(int number, int documents)
    {
        var (group, total) = (number % (documents / GroupSize), (long)number * 7919 % documents);
        var status = number % 50 == 0 ? "open" : "paid";
        var head = Format($$"""{"status":"{{status}}","name":"Order {{number:D8}}",""");
        return head + Format($$""" "group":"g{{group}}","total":{{total}},"plainGroup":"g{{group}}","plainTotal":{{total}},"note":"{{new string('x', 100)}}"}""");
    }

    private static string Format(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
