namespace RestReplicas.Benchmarks.Comparing;

/// <param name="Out">The folder for the table, the picture and the logs.</param>
internal sealed record ComparePlan(
    int Rounds, TimeSpan WarmUp, TimeSpan Time, IReadOnlyList<Row> Rows, IReadOnlyList<Store> Without, string Out)
{
    /// <summary>The RestReplicas.dll of a build that runs beside this one in every row; null for none.</summary>
    public string? OtherBuild { get; init; }
}

/// <summary>Row by row, in rounds in which all its sides take their turns.</summary>
internal sealed class CompareBenchmark(ComparePlan plan)
{
    private const string DistantMethod = """
        In rows with a round trip, the nodes reach each other through proxies that delay each direction by half of it; clients connect
        directly. Requests are due at random times, with the row's mean rate, and a latency counts from the time when its request was due.
        """;

    private int _turns;
    private int _done;
    private TimeSpan _spent;

    public async Task Run(CancellationToken cancelled)
    {
        var machine = Machine.InWords;
        Console.WriteLine(machine);
        var rows = plan.Rows.Select(row => Wanted(plan.OtherBuild is null ? row : row.WithOtherBuild())).ToList();
        _turns = rows.Sum(r => r.Sides.Count) * (plan.Rounds + 1);
        var results = rows.Select(r => new RowResult(r)).ToList();
        foreach (var alike in results.GroupBy(result => result.Row.Setup))
        {
            await using var stores = new ComparedStores(alike.Key, plan);
            await stores.Begin(alike.SelectMany(result => result.Row.Sides).Select(side => side.Store).ToHashSet(), cancelled);
            foreach (var result in alike)
            {
                var row = result.Row;
                result.Rounds.AddRange(await Rounds.Run(
                    plan.Rounds, row.Sides.Count, (side, round) => Measure(stores, row, row.Sides[side], round, cancelled)));
            }
        }

        Directory.CreateDirectory(plan.Out);
        if (results.FindAll(result => result.Row.Lag is null) is { Count: > 0 } loads)
        {
            await Write(machine, loads, cancelled);
        }

        if (results.FindAll(result => result.Row.Lag is not null) is { Count: > 0 } lags)
        {
            await WriteLags(machine, lags, cancelled);
        }
    }

    private async Task<Measurement> Measure(ComparedStores stores, Row row, Side side, string round, CancellationToken cancelled)
    {
        var watch = Stopwatch.StartNew();
        var measured = await stores.Measure(row, side, cancelled);
        _spent += watch.Elapsed;
        _done++;
        var left = _spent / _done * (_turns - _done);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{_done,3} of {_turns}, {left.TotalMinutes:0} min left | {row.Name}, {round}: {side.Name} {InWords(row, measured)}"));
        return measured;
    }

    /// <summary>Without a store, its sides and the quotients that need them fall away.</summary>
    private Row Wanted(Row row)
    {
        var sides = row.Sides.Where(s => !plan.Without.Contains(s.Store)).ToList();
        var quotients = row.Quotients.Select(t => t with { Against = sides.IndexOf(row.Sides[t.Against]) }).Where(t => t.Against >= 0);
        return row with { Sides = sides, Quotients = [.. quotients] };
    }

    private async Task Write(string machine, List<RowResult> results, CancellationToken cancelled)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"""
            {CompareTable.Of(results)}

            {machine}

            Medians of {plan.Rounds} rounds; in each, one cluster after the other was under load for {plan.Time.TotalSeconds:0} s,
            after {plan.WarmUp.TotalSeconds:0} s to warm up; the others were up and idle. One more round, before these, was not
            counted: .NET compiles what is hot in the first half minute of load, in which there is about half as much of everything.
            "Halves" are the medians of the earlier and of the later rounds. If they differ by more than a tenth, use more rounds.
            Before all of them every document was written {ComparedStores.FirstWrites} times, on each cluster.
            The generator is wrk (closed loops, random keys of {Samples.Keys:N0}, documents of {Samples.Bytes} bytes), but for gRPC and PostgreSQL;
            it is on the same machine as all nodes. CPU is what all processes of a cluster took together, Redis included; of one dead or
            frozen, those that lived. Writes are answered when a majority has synced them: acks=majority here, the only way there.
            etcd is Debian's, default settings, one cluster that is spoken to in two ways: through its JSON gateway, by wrk; and by
            gRPC, as its own clients do, by h2load, with one call at a time on each of as many connections. h2load sends the same
            key and document all the time, cannot mix reads with writes, and tells no percentiles: p50 and p99 are left out.
            PostgreSQL is Debian's, a primary with two standbys, default settings but for synchronous_standby_names = ANY 1 (both): a write is
            answered when the primary and one standby have synced it. Its own pgbench upserts and reads the same documents by their keys,
            with prepared statements; reads on the primary are not confirmed with the others.
            What has errors is invalid; of gRPC, an answer without a message is one, whatever HTTP says.
            """);
        if (results.Exists(result => result.Row.Setup.IsDistant))
        {
            text += $"\n{DistantMethod}";
        }

        var closedLoops = results.FindAll(result => !result.Row.Setup.IsDistant);
        await File.WriteAllTextAsync(Path.Combine(plan.Out, "compare.md"), $"{text}\n", cancelled);
        await File.WriteAllTextAsync(Path.Combine(plan.Out, "compare.svg"), CompareChart.Of(closedLoops), cancelled);
        Console.WriteLine($"\n{text}\n\nWritten to {plan.Out}: compare.md and compare.svg.");
    }

    private async Task WriteLags(string machine, List<RowResult> results, CancellationToken cancelled)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"""
            {LagTable.Of(results)}

            {machine}

            The figures are of all samples of {plan.Rounds} rounds, and the ranges are of single rounds. One earlier round was not counted.
            In each round, one cluster after the other was measured for {plan.Time.TotalSeconds:0} s,
            after {plan.WarmUp.TotalSeconds:0} s to warm up.
            One thread creates a document at the leader, looks for it at one follower, and pauses for a random time
            with a mean of {LagLoad.MeanPause.TotalMilliseconds} ms. The followers alternate, and all connections are kept.
            Times count from the write's response to the feed's event, or to the response of the first read that has the document.
            Reads are repeated after {FollowerProbe.PollPause.TotalMilliseconds} ms. An event that came before the response counts as 0.
            For etcd, the read is a serializable range and the feed is a watch. The other writers are wrk's.
            """);
        await File.WriteAllTextAsync(Path.Combine(plan.Out, "compare-lag.md"), $"{text}\n", cancelled);
        Console.WriteLine($"\n{text}\n\nWritten to {plan.Out}: compare-lag.md.");
    }

    private static string InWords(Row row, Measurement m)
    {
        var fault = m.Fault is null ? "" : $": INVALID, {m.Fault}";
        if (row.Lag is not null)
        {
            return LagTable.InWords(row, m) + fault;
        }

        var latency = double.IsNaN(m.P50) ? "" : string.Create(CultureInfo.InvariantCulture, $"p50 {m.P50:0.00} ms, p99 {m.P99:0.00} ms, ");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{m.Throughput:N0}/s, {latency}CPU {m.Cpu:0.00} s/10,000{fault}");
    }
}
