namespace RestReplicas.Benchmarks.Comparing;

/// <summary>One line for each figure and side of the rows that measure lag.</summary>
internal static class LagTable
{
    private static readonly Figure Median = new("median, ms", lags => Loops.Percentile([.. lags.Order()], 0.5));
    private static readonly Figure P95 = new("95th percentile, ms", lags => Loops.Percentile([.. lags.Order()], 0.95));
    private static readonly Figure Share = new("share, %", lags => 100 * lags.Average());

    public static string Of(IReadOnlyList<RowResult> results)
    {
        var table = new MarkdownTable(
            3, "after the write's response", "figure", "cluster", "all rounds", "range", "RestReplicas − this", "samples");
        foreach (var result in results)
        {
            foreach (var figure in FiguresOf(result.Row))
            {
                Add(table, result, figure);
            }
        }

        return table.ToString();
    }

    public static string InWords(Row row, Measurement measured) =>
        string.Join("; ", FiguresOf(row).Select(figure => $"{figure.Name}: {Text(figure.Of(measured.Lags))}"));

    private static Figure[] FiguresOf(Row row) => row.Lag == LagKind.Missed ? [Share] : [Median, P95];

    private static void Add(MarkdownTable table, RowResult result, Figure figure)
    {
        List<float> LagsOf(int side) => [.. result.Rounds.SelectMany(round => round[side].Lags)];
        for (var side = 0; side < result.Row.Sides.Count; side++)
        {
            var lags = LagsOf(side);
            var ofRounds = result.Rounds.ConvertAll(round => figure.Of(round[side].Lags));
            var isCompared = side > 0 && result.Fault(0) is null && result.Fault(side) is null;
            table.Add(
                side == 0 ? result.Row.Name : "",
                side == 0 ? figure.Name : "",
                result.Row.Sides[side].Name + (result.Fault(side) is { } fault ? $" (INVALID: {fault})" : ""),
                Text(figure.Of(lags)),
                $"{Text(ofRounds.Min())}–{Text(ofRounds.Max())}",
                isCompared ? Text(figure.Of(LagsOf(0)) - figure.Of(lags)) : "",
                lags.Count.ToString("N0", CultureInfo.InvariantCulture));
        }
    }

    private static string Text(double number) => number.ToString("0.00", CultureInfo.InvariantCulture);

    private sealed record Figure(string Name, Func<IReadOnlyList<float>, double> Of);
}
