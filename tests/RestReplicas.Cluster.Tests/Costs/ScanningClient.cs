namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>A client whose queries each read a million documents. It counts how the queries end.</summary>
internal sealed class ScanningClient
{
    private const int Documents = 1_000_000;
    private const int BatchSize = 1000;
    private const int Scans = 100;
    private const int Top = 10;

    /// <summary>Longer than the <c>timeout</c> of the requests.</summary>
    private static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(70);

    /// <summary>The pause between two queries, so that immediate refusals do not become the load.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Each connection sends these queries in turn. No index serves them.</summary>
    private static readonly Scan[] Kinds =
    [
        new("the last order by a field", "_find", $$"""{"where":{"number":{{Documents - 1}} } }""", Items: 1),
        new("the ten largest", "_find", $$"""{"sort":"-total","limit":{{Top}} }""", Top) { HasNextPage = true },
        new("totals of two groups", "_summary", """{"group":"status","sum":"total"}""", Items: 2),
        new("totals of a million groups", "_summary", """{"group":"number","sum":"total"}""", Documents),
        new("the top ten of a million groups", "_summary", $$"""{"group":"number","sort":"-count","limit":{{Top}} }""", Top),
    ];

    private readonly ConcurrentBag<(Scan Kind, string Outcome, TimeSpan EndedAt)> _results = [];
    private readonly Stopwatch _watch = new();

    public static CostlyClient Create()
    {
        var client = new ScanningClient();
        return new("million", "100 scans of a million documents, some with a million groups", client.Load)
        {
            Prepare = WriteOrders,
            Report = client.Report,
        };
    }

    private static async Task WriteOrders(ReplicaProcess leader)
    {
        var note = new string('x', 310); // for documents of about 370 bytes
        foreach (var numbers in Enumerable.Range(0, Documents).Chunk(BatchSize))
        {
            var batch = $$"""{"operations":[{{string.Join(',', numbers.Select(PutOf))}}]}""";
            (await leader.Http.Ask("POST", "/v1/_batch?acks=all&timeout=60000", batch)).Succeeded();
        }

        string PutOf(int number)
        {
            var status = number % 3 == 0 ? "open" : "paid";
            var order = $$"""{"note":"{{note}}","number":{{number}},"status":"{{status}}","total":{{number * 7919L % Documents}} }""";
            return $$"""{"op":"put","collection":"scanned","id":"o{{number:D7}}","document":{{order}} }""";
        }
    }

    private async Task Load(ReplicaProcess leader, CancellationToken end)
    {
        using var http = leader.Client();
        http.Timeout = ResponseLimit;
        _watch.Start();
        await Task.WhenAll(Enumerable.Range(0, Scans).Select(first => Repeat(http, first, end)));
        _watch.Stop();
    }

    /// <summary>Sends one query after the other. The query that the end of the run interrupts is not counted.</summary>
    private async Task Repeat(HttpClient http, int first, CancellationToken end)
    {
        for (var turn = first; !end.IsCancellationRequested; turn++)
        {
            var kind = Kinds[turn % Kinds.Length];
            var outcome = await Send(http, kind, end);
            if (!end.IsCancellationRequested)
            {
                _results.Add((kind, outcome, _watch.Elapsed));
                await Task.Delay(Pause, CancellationToken.None);
            }
        }
    }

    /// <returns>The outcome, in the words of the report.</returns>
    private static async Task<string> Send(HttpClient http, Scan scan, CancellationToken end)
    {
        try
        {
            using var body = SendingClients.Json(Encoding.UTF8.GetBytes(scan.Body));
            using var response = await http.PostAsync($"/v1/scanned/{scan.Route}?timeout=60000", body, end);
            if (!response.IsSuccessStatusCode)
            {
                return $"refused with {(int)response.StatusCode}";
            }

            using var page = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(end));
            return scan.OutcomeOf(page.RootElement);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return "without a response";
        }
    }

    private string Report()
    {
        List<string> lines = ["| scans | in the whole run | in its last quarter |", "| --- | --- | --- |"];
        lines.AddRange(Kinds.Select(kind => LineOf(kind.Text, scan => scan == kind)));
        lines.Add(LineOf("all", _ => true));
        return string.Join('\n', lines);
    }

    private string LineOf(string text, Func<Scan, bool> includes) =>
        $"| {text} | {CountOutcomes(includes, TimeSpan.Zero)} | {CountOutcomes(includes, _watch.Elapsed * 0.75)} |";

    private string CountOutcomes(Func<Scan, bool> includes, TimeSpan since)
    {
        var counts = _results
            .Where(result => includes(result.Kind) && result.EndedAt >= since)
            .CountBy(result => result.Outcome)
            .OrderBy(count => count.Key, StringComparer.Ordinal)
            .Select(count => $"{count.Value} {count.Key}");
        return string.Join(", ", counts.DefaultIfEmpty("none ended"));
    }

    /// <param name="Items">The number of documents or groups in the whole answer.</param>
    private sealed record Scan(string Text, string Route, string Body, int Items)
    {
        /// <summary>Whether the whole answer is a full page, which has a cursor, too.</summary>
        public bool HasNextPage { get; init; }

        public string OutcomeOf(JsonElement page)
        {
            var hasAllItems = page.GetProperty("items").GetArrayLength() == Items;
            if (page.TryGetProperty("next", out var next) && next.ValueKind == JsonValueKind.String)
            {
                return hasAllItems && HasNextPage ? "whole" : "in part";
            }

            return hasAllItems ? "whole" : "wrong";
        }
    }
}
