namespace RestReplicas.Benchmarks.Comparing;

/// <summary>One line for each side of each row, and for each quotient where it is compared.</summary>
internal static class CompareTable
{
    public static string Of(IReadOnlyList<RowResult> results)
    {
        var table = new MarkdownTable(
            2,
            "load", "cluster", "per second", "p50 ms", "p99 ms", "CPU s per 10,000",
            "RestReplicas ÷ this", "range", "halves");
        foreach (var result in results)
        {
            for (var side = 0; side < result.Row.Sides.Count; side++)
            {
                Add(table, result, side);
            }
        }

        return table.ToString();
    }

    private static void Add(MarkdownTable table, RowResult result, int side)
    {
        var row = result.Row;
        string[] figures =
        [
            side == 0 ? row.Name : "",
            row.Sides[side].Name + (result.Fault(side) is { } fault ? $" (INVALID: {fault})" : ""),
            Text(result.Median(side, m => m.Throughput), "N0"),
            Text(result.Median(side, m => m.P50), "0.00"),
            Text(result.Median(side, m => m.P99), "0.00"),
            Text(result.Median(side, m => m.Cpu), "0.00"),
        ];
        var quotients = row.Quotients.Where(quotient => quotient.Against == side).ToList();
        if (quotients.Count == 0)
        {
            table.Add([.. figures, "", "", ""]);
        }

        foreach (var quotient in quotients)
        {
            var ratios = result.Ratios(quotient);
            var isValid = result.Fault(0) is null && result.Fault(side) is null;
            table.Add([
                .. figures,
                isValid ? $"{quotient.Figure}: {Text(RowResult.Median(ratios), "0.00")}" : "invalid",
                $"{Text(ratios.Min(), "0.00")}–{Text(ratios.Max(), "0.00")}",
                string.Join(", ", ratios.Chunk((ratios.Count + 1) / 2).Select(half => Text(RowResult.Median(half), "0.00"))),
            ]);
            figures = ["", "", "", "", "", ""];
        }
    }

    private static string Text(double number, string format) =>
        double.IsNaN(number) ? "" : number.ToString(format, CultureInfo.InvariantCulture);
}
