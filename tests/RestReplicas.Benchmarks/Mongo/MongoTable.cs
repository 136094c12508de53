namespace RestReplicas.Benchmarks.Mongo;

/// <summary>The sides, in the order in which main.mjs reports their rates.</summary>
internal enum MongoSide
{
    NodeHttp,
    Fetch,
    MongoDb,
}

/// <param name="Rounds">The rates, by round and side.</param>
internal sealed record MongoResult(MongoRow Row, double[][] Rounds)
{
    public double Rate(MongoSide side) => Median(Rounds.Select(round => round[(int)side]));

    /// <summary>Returns a side's rate divided by MongoDB's, for each round.</summary>
    public IEnumerable<double> Ratios(MongoSide side) => Rounds.Select(round => round[(int)side] / round[(int)MongoSide.MongoDb]);

    public double Ratio(MongoSide side) => Median(Ratios(side));

    private static double Median(IEnumerable<double> values) => Comparing.RowResult.Median([.. values]);
}

/// <summary>One line for each row: both of our clients beside MongoDB's driver.</summary>
internal static class MongoTable
{
    public static string Of(IEnumerable<MongoResult> results)
    {
        var table = new MarkdownTable(
            1, "call", "callers", "MongoDB", "restreplicas/node", "÷ MongoDB", "range", "with fetch", "÷ MongoDB");
        foreach (var result in results)
        {
            var ratios = result.Ratios(MongoSide.NodeHttp).ToList();
            table.Add(
                result.Row.Name,
                Text(result.Row.Callers, "0"),
                Rate(result.Rate(MongoSide.MongoDb)),
                Rate(result.Rate(MongoSide.NodeHttp)),
                Ratio(result.Ratio(MongoSide.NodeHttp)),
                ratios.Count > 1 ? $"{Ratio(ratios.Min())}–{Ratio(ratios.Max())}" : "",
                Rate(result.Rate(MongoSide.Fetch)),
                Ratio(result.Ratio(MongoSide.Fetch)));
        }

        return table.ToString();
    }

    public static string Progress(MongoResult result) =>
        $"{result.Row.Word}: {Ratio(result.Ratio(MongoSide.NodeHttp))} times MongoDB; with fetch {Ratio(result.Ratio(MongoSide.Fetch))}";

    private static string Rate(double rate) => Text(rate, rate < 100 ? "0.0" : "N0");

    private static string Ratio(double ratio) => Text(ratio, "0.00");

    private static string Text(double number, string format) => number.ToString(format, CultureInfo.InvariantCulture);
}
