namespace RestReplicas.Benchmarks.Driving;

/// <summary>PostgreSQL's own pgbench: closed loops over so many connections, with random keys and prepared statements.</summary>
/// <param name="Writes">How many of all are writes, 0 to 1.</param>
/// <param name="Login">For the environment of whoever connects.</param>
internal sealed record PgBench(double Writes, IReadOnlyDictionary<string, string?> Login) : ILoad
{
    public const string Table = "CREATE TABLE bench (id text PRIMARY KEY, document jsonb NOT NULL)";
    private const string Replace = "ON CONFLICT (id) DO UPDATE SET document = excluded.document";

    /// <summary>After the last connection is there.</summary>
    private const int SlowSeconds = 3;
    private static readonly TimeSpan BeginLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(10);
    private static readonly string Document = Samples.OfLength(Samples.Bytes);

    /// <summary>Writes each document once.</summary>
    public static string WriteAll { get; } = $"INSERT INTO bench SELECT key, '{Document}' FROM generate_series(0, {Text(Samples.Keys - 1)}) key {Replace}";

    /// <summary>
    /// Each connection is a process of the server, which costs much to begin and to end. So the time begins when all have been at work for a moment,
    /// and ends before they do.
    /// </summary>
    /// <param name="check">Looks whether every read finds a document.</param>
    public async Task<Driven> Drive(
        Uri member, int connections, TimeSpan time, CancellationToken cancelled, bool check = false, Func<double>? cpu = null)
    {
        var folder = Directory.CreateTempSubdirectory("restreplicas-pgbench-").FullName;
        try
        {
            var (write, read, log) = (Path.Combine(folder, "write"), Path.Combine(folder, "read"), Path.Combine(folder, "log"));
            var key = $"\\set id random(0, {Text(Samples.Keys - 1)})\n";
            await File.WriteAllTextAsync(write, $"{key}INSERT INTO bench VALUES (:id, :document) {Replace};\n", cancelled);
            await File.WriteAllTextAsync(read, $"{key}SELECT document FROM bench WHERE id = :id{(check ? " \\gset found_" : ";")}\n", cancelled);
            var share = (int)Math.Round(Writes * 100);
            await using var pgbench = new ChildProcess(
                Path.Combine(Needed.Postgres, "pgbench"),
                [
                    "--no-vacuum", "--protocol", "prepared", "--client", Text(connections), "--jobs", Text(Math.Min(connections, 2)),
                    "--define", $"document={Document}", "--file", $"{write}@{Text(share)}", "--file", $"{read}@{Text(100 - share)}",
                    "--time", Text((int)(time + BeginLimit).TotalSeconds), "--progress", "1", "--log", "--log-prefix", log,
                    "--host", member.Host, "--port", Text(member.Port),
                ],
                Login);
            await Eventually.Holds(
                () => pgbench.Ended || pgbench.Output.Count(line => line.StartsWith("progress: ", StringComparison.Ordinal)) >= SlowSeconds,
                () => "pgbench is connected",
                BeginLimit).WaitAsync(cancelled);
            var before = cpu?.Invoke();
            var from = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            await Task.Delay(time, cancelled);
            var (to, took) = (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), cpu?.Invoke() - before);
            pgbench.Signal(Posix.SigAlrm); // its own timer, which ends it in good order
            var code = await pgbench.WaitForExit(EndLimit);
            if (code != 0)
            {
                throw new Refusal($"pgbench ended with {code}:\n{string.Join('\n', pgbench.Output)}");
            }

            // A line for each transaction: client, number, microseconds that it took, script, and when it ended in seconds and microseconds.
            var latencies = Directory.GetFiles(folder, "log.*").SelectMany(File.ReadLines)
                .Select(line => line.Split(' ').Select(word => long.Parse(word, CultureInfo.InvariantCulture)).ToArray())
                .Where(words => (words[4] * 1000) + (words[5] / 1000) is var ended && ended >= from && ended < to)
                .Select(words => words[2] / 1000.0).Order().ToList();
            return new(latencies.Count, (to - from) / 1000.0, Percentile(0.5), Percentile(0.99), 0, "") { Cpu = took };

            double Percentile(double part) => latencies.Count == 0 ? double.NaN : latencies[(int)(part * (latencies.Count - 1))];
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
