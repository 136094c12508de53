namespace RestReplicas.Cluster.Tests.Large;

/// <summary>Orders with random ids and two indexes. Users replace only the first tenth, which is not deleted.</summary>
internal sealed class Orders(IReadOnlyList<ReplicaProcess> nodes, int count)
{
    private const int BatchSize = 1000;

    /// <summary>There is an order each second, and a step of a bulk change has up to 200.</summary>
    private const int PeriodSeconds = 200;
    private const int MaxRedirects = 5;
    private const string Patient = "timeout=60000";

    private static readonly DateTime FirstTime = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private volatile ReplicaProcess _leader = nodes[0];

    public int Count => count;

    public int Kept => count / 10;

    public int Deleted { get; private set; }

    public async Task Load()
    {
        foreach (var path in (string[])["customer", "at"])
        {
            (await Send("PUT", $"/v1/orders/_indexes/{path}", new { path })).Succeeded();
        }

        var clients = new ParallelOptions { MaxDegreeOfParallelism = 2 };
        await Parallel.ForEachAsync(Enumerable.Range(0, count).Chunk(BatchSize), clients, async (numbers, _) =>
        {
            var operations = numbers.Select(number => new { op = "put", collection = "orders", id = IdOf(number), document = Of(number) });
            (await Send("POST", $"/v1/_batch?{Patient}", new { operations })).Succeeded();
        });
    }

    public Task<Reply> ReplaceAny()
    {
        var number = Random.Shared.Next(Kept);
        return Send("PUT", $"/v1/orders/{IdOf(number)}", Of(number));
    }

    /// <summary>Deletes period by period, as a cleanup job does, until so many orders are deleted.</summary>
    public async Task DeleteUntil(int deleted)
    {
        while (Deleted < deleted)
        {
            var from = FirstTime.AddSeconds(Kept + Deleted);
            var length = Math.Min(PeriodSeconds, deleted - Deleted);
            var result = await Send("DELETE", $"/v1/orders?at[gte]={from:O}&at[lt]={from.AddSeconds(length):O}&{Patient}", body: null);
            Assert.Equal(length, result.Succeeded().Json.GetProperty("deleted").GetInt32());
            Deleted += length;
        }
    }

    private static string IdOf(int number) => Convert.ToHexStringLower(SHA256.HashData(BitConverter.GetBytes(number)), 0, 16);

    private object Of(int number) => new
    {
        customer = $"c{number % (count / 20)}",
        kept = number < Kept,
        total = Random.Shared.Next(50_000) / 100.0,
        at = FirstTime.AddSeconds(number),
        note = "Please leave the parcel with the neighbours on the ground floor if nobody is home.",
        lines = Enumerable.Range(1, 4).Select(line => new { sku = $"p{(number + line) % 5000}", count = line, cents = number % 10_000 }),
    };

    /// <summary>Follows redirects, and repeats nothing else.</summary>
    private async Task<Reply> Send(string method, string path, object? body)
    {
        var json = body is null ? null : JsonSerializer.Serialize(body);
        for (var redirects = 0; ; redirects++)
        {
            var reply = await _leader.Http.Ask(method, path, json);
            if (reply.Status != HttpStatusCode.TemporaryRedirect || redirects == MaxRedirects)
            {
                return reply;
            }

            _leader = nodes.Single(node => new Uri(node.Url).Port == reply.Response.Headers.Location!.Port);
        }
    }
}
