namespace RestReplicas.Benchmarks.Mongo;

/// <summary>The sides, in the order in which main.mjs reports their rates. A side that was not measured is absent or 0.</summary>
internal enum MongoSide
{
    MongoDb,
    NodeHttp,
    Fetch,
    OtherBuild,
}

/// <param name="Rounds">The rates, by round and side.</param>
internal sealed record MongoResult(MongoRow Row, double[][] Rounds)
{
    public bool Has(MongoSide side) => Rounds[0].ElementAtOrDefault((int)side) > 0;

    public double Rate(MongoSide side) => Median(Rounds.Select(round => round[(int)side]));

    /// <summary>Returns a side's rate divided by the baseline's, for each round.</summary>
    public IEnumerable<double> Ratios(MongoSide side, MongoSide baseline) =>
        Rounds.Select(round => round[(int)side] / round[(int)baseline]);

    public double Ratio(MongoSide side, MongoSide baseline) => Median(Ratios(side, baseline));

    private static double Median(IEnumerable<double> values) => Comparing.RowResult.Median([.. values]);
}

/// <summary>One line for each row: both of our clients beside MongoDB's driver, and this build beside another one.</summary>
internal static class MongoTable
{
    public static string Of(IReadOnlyList<MongoResult> results)
    {
        List<(string Head, MongoSide Side, Func<MongoResult, string> Cell)> columns =
        [
            ("call", MongoSide.MongoDb, result => result.Row.Name),
            ("callers", MongoSide.MongoDb, result => Text(result.Row.Callers, "0")),
            ("MongoDB", MongoSide.MongoDb, result => Rate(result.Rate(MongoSide.MongoDb))),
            ("restreplicas/node", MongoSide.NodeHttp, result => Rate(result.Rate(MongoSide.NodeHttp))),
            ("÷ MongoDB", MongoSide.NodeHttp, result => Ratio(result.Ratio(MongoSide.NodeHttp, MongoSide.MongoDb))),
            ("range", MongoSide.NodeHttp, result => RangeOfRatios(result, MongoSide.MongoDb)),
            ("÷ other build", MongoSide.OtherBuild, result => Ratio(result.Ratio(MongoSide.NodeHttp, MongoSide.OtherBuild))),
            ("range", MongoSide.OtherBuild, result => RangeOfRatios(result, MongoSide.OtherBuild)),
            ("with fetch", MongoSide.Fetch, result => Rate(result.Rate(MongoSide.Fetch))),
            ("÷ MongoDB", MongoSide.Fetch, result => Ratio(result.Ratio(MongoSide.Fetch, MongoSide.MongoDb))),
        ];
        columns.RemoveAll(column => !results.Any(result => result.Has(column.Side)));

        var table = new MarkdownTable(1, columns.Select(column => column.Head).ToArray());
        foreach (var result in results)
        {
            table.Add(columns.Select(column => result.Has(column.Side) ? column.Cell(result) : "").ToArray());
        }

        return table.ToString();
    }

    public static string Progress(MongoResult result)
    {
        var text = $"{result.Row.Word}: {Ratio(result.Ratio(MongoSide.NodeHttp, MongoSide.MongoDb))} times MongoDB";
        if (result.Has(MongoSide.Fetch))
        {
            text += $"; with fetch {Ratio(result.Ratio(MongoSide.Fetch, MongoSide.MongoDb))}";
        }

        if (result.Has(MongoSide.OtherBuild))
        {
            text += $"; {Ratio(result.Ratio(MongoSide.NodeHttp, MongoSide.OtherBuild))} times the other build";
        }

        return text;
    }

    private static string RangeOfRatios(MongoResult result, MongoSide baseline)
    {
        var ratios = result.Ratios(MongoSide.NodeHttp, baseline).ToList();
        return ratios.Count > 1 ? $"{Ratio(ratios.Min())}–{Ratio(ratios.Max())}" : "";
    }

    private static string Rate(double rate) => rate switch
    {
        < 1 => Text(rate, "0.000"),
        < 10 => Text(rate, "0.00"),
        < 100 => Text(rate, "0.0"),
        _ => Text(rate, "N0"),
    };

    private static string Ratio(double ratio) => Text(ratio, "0.00");

    private static string Text(double number, string format) => number.ToString(format, CultureInfo.InvariantCulture);
}
