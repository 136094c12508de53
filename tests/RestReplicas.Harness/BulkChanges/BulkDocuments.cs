namespace RestReplicas.Harness.BulkChanges;

/// <summary>A collection for one bulk change of more than ten steps. Each document has the counter <c>n</c>, which begins at 0.</summary>
internal sealed class BulkDocuments
{
    /// <summary>The field of a request's body that selects <see cref="Matches"/>.</summary>
    public const string Where = """ "where":{"selected":true}""";

    public const string Increment = $$"""{{Where}},"update":{"$inc":{"n":1} }""";

    private const int Count = 4000;
    private const int PageSize = 1000;

    private readonly TestCluster _cluster;

    private BulkDocuments(TestCluster cluster, string name, Random random)
    {
        _cluster = cluster;
        Name = name;
        var ids = Enumerable.Range(0, Count).Select(number => $"d{number:D4}").ToLookup(_ => random.Next(10) > 0);
        Matches = [.. ids[true]];
        Others = [.. ids[false]];
    }

    public string Name { get; }

    public string Path => $"/v1/{Name}";

    /// <summary>The ids of the documents that the change selects, in the order in which it passes them.</summary>
    public IReadOnlyList<string> Matches { get; }

    public IReadOnlyList<string> Others { get; }

    public static async Task<BulkDocuments> Create(TestCluster cluster, string name, Random random)
    {
        var documents = new BulkDocuments(cluster, name, random);
        var leader = await cluster.Leader();
        var puts = documents.Matches.Select(id => PutOf(id, selected: true)).Concat(documents.Others.Select(id => PutOf(id, false)));
        foreach (var operations in puts.Chunk(PageSize))
        {
            (await leader.Http.Ask("POST", "/v1/_batch?acks=all", JsonSerializer.Serialize(new { operations }))).Succeeded();
        }

        return documents;

        object PutOf(string id, bool selected) => new { op = "put", collection = name, id, document = new { selected, n = 0 } };
    }

    /// <summary>Returns the counter of each document that exists.</summary>
    public async Task<Dictionary<string, int>> ReadCounters()
    {
        var leader = await _cluster.Leader();
        var counters = new Dictionary<string, int>();
        for (var cursor = ""; cursor is not null;)
        {
            var page = (await leader.Http.Get($"{Path}?limit={PageSize}&consistency=linearizable{cursor}")).Json;
            foreach (var item in page.GetProperty("items").EnumerateArray())
            {
                counters.Add(item.GetProperty("id").GetString()!, item.GetProperty("document").GetProperty("n").GetInt32());
            }

            cursor = page.GetProperty("next").GetString() is { } next ? $"&cursor={next}" : null;
        }

        return counters;
    }

    /// <summary>Reads a document, or a route below it, from the node's own data.</summary>
    public Task<Reply> Read(ReplicaProcess node, string id) => node.Http.Get($"{Path}/{id}?consistency=local");

    public async Task<bool> IsIncremented(ReplicaProcess node, string id) => (await Read(node, id)).Json.GetProperty("n").GetInt32() > 0;

    /// <summary>Waits until a step is observed, or the call has ended. It does not pause, because a step takes milliseconds.</summary>
    public static async Task WaitForStep(Func<Task<bool>> isObserved, Task call)
    {
        var watch = Stopwatch.StartNew();
        while (!call.IsCompleted && !await isObserved())
        {
            Assert.True(watch.Elapsed < Eventually.Limit, "No step was observed.");
        }
    }
}
