using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>
/// The nodes of a world. Their limits are small, their time passes, and they are restarted and restored. Their client has a cookie jar, asks
/// each node in turn, and checks what holds of every answer.
/// </summary>
internal sealed class WorldNodes : IAsyncDisposable
{
    public const int CompressFrom = 100;
    public const int MaxScan = 100;
    public const int LogBytes = 400_000;

    private static readonly (string, string)[] Small =
    [
        ("Reads:CompressFrom", $"{CompressFrom}"), ("Sessions:Cookie", "true"), ("Documents:MaxScan", $"{MaxScan}"), ("Documents:PageSize", "20"), ("Changes:PageSize", "20"), ("Changes:Heartbeat", "00:00:00.5"), ("Changes:TailBytes", "600000"),
        ("Storage:CheckpointBytes", $"{1 << 20}"), ("Storage:MaxWalBytes", $"{2 << 20}"), ("Storage:MaxPageBytes", "4096"), ("Storage:CacheBytes", "20000"), ("Storage:PooledReaders", "2"),
        ("Storage:LogWindowBytes", $"{LogBytes}"), ("Storage:LogBytes", $"{LogBytes}"), ("Replication:DigestEvery", "10"),
        ("Reads:TimeLimit", "00:00:50"), ("Writes:TimeLimit", "00:00:50"), ("Replication:SaveLimit", "00:00:30"),
        WebNode.KeepsLeading,
    ];

    private readonly Dictionary<string, (DateTimeOffset Time, bool IsExact)> _times = [];
    private readonly HashSet<string> _seen = [];
    private readonly HashSet<string> _lost = [];
    private readonly WebCluster _cluster;
    private TimeSpan _ahead;
    private bool _isPassing;
    private string? _cookie;
    private int _asked;

    private WorldNodes(WebCluster cluster) => _cluster = cluster;

    /// <summary>The user for whom the client writes; null if it names none.</summary>
    public string? Actor { get; set; }

    /// <summary>The author that a write gets now.</summary>
    public string? Author => Actor is not null ? $"/{Actor}" : null;

    public bool AreSeveral => _cluster.Voters.Count > 1;

    private (string, string)[] ActorHeaders => Actor is null ? [] : [("Replica-Actor", Uri.EscapeDataString(Actor))];

    public DateTimeOffset Now => DateTimeOffset.UtcNow + _ahead;

    /// <summary>The URL of a node that keeps its address.</summary>
    public string Url => _cluster["n1"].Url;

    public static async Task<WorldNodes> Start(int voters) => new(await WebCluster.Start(voters, Small));

    /// <param name="inSession">Whether the request carries the client's session.</param>
    /// <param name="body">Made for each attempt.</param>
    public async Task<TestResponse> Ask(string method, string path, bool inSession = false, Func<HttpContent?>? body = null, params IEnumerable<(string Name, string Value)> headers)
    {
        if (await JsonQuery.From(method, path, body) is { } query)
        {
            return await Ask("POST", query.Url, inSession, () => WebNode.Content(query.Body), headers);
        }

        var sent = inSession || _cluster.Voters.Count > 1 ? _cookie : null; // else a follower may not have the client's last write yet
        (string, string)[] all = [.. headers, .. ActorHeaders, .. sent is null ? Array.Empty<(string, string)>() : [("Cookie", sent)]];
        var node = _cluster.Nodes.ElementAt(_asked++ % _cluster.Nodes.Count);
        TestResponse answer;
        while ((answer = await Send(node)).Status == 307)
        {
            node = _cluster.Nodes.Single(other => answer["Location"]!.StartsWith(other.Url + "/", StringComparison.Ordinal));
        }

        if (answer.Status >= 500)
        {
            Assert.Fail($"{answer.Status} to {method} {path}: {answer.Text}\nDamage: {node.Status.Damage}\n{node.Status}");
        }

        AssertNodeHeaders(node, answer);
        if (method != "HEAD" && answer["Content-Length"] is { } length)
        {
            Assert.Equal($"{answer.Bytes.Length}", length);
        }

        // The newest position that the client has seen: that of its write, or of the state that it read.
        if ((answer["Replica-Acks"] ?? answer["Age"]) is not null && !path.StartsWith("/v1/_positions", StringComparison.Ordinal))
        {
            _cookie = answer["Set-Cookie"]?.Split(';')[0] ?? sent;
            Assert.StartsWith($"replica-position={answer["Replica-Position"]}.", _cookie, StringComparison.Ordinal);
            Assert.True(answer["Set-Cookie"] is null || _cookie != sent, "it was told what it knew");
        }
        else if (answer["Replica-Staleness"] == "unknown")
        {
            _cookie = answer["Set-Cookie"]?.Split(';')[0] ?? _cookie; // it may be a read, which then has no Age
        }
        else
        {
            Assert.Null(answer["Set-Cookie"]);
        }

        return answer;

        Task<TestResponse> Send(WebNode to) =>
            body?.Invoke() is { } content ? to.Send(method, path, content, all) : to.Send(method, path, all);
    }

    /// <summary>The items of all pages.</summary>
    /// <param name="moment">What each page must name as the moment that it shows; null for the present.</param>
    public async Task<List<JsonElement>> Items(string url, string? moment = null)
    {
        var items = new List<JsonElement>();
        for (var cursor = ""; cursor is not null;)
        {
            var target = $"{url}{(moment is null ? "" : $"&.at={moment}")}{cursor}";
            var page = (await Ask("GET", target, inSession: true, body: null, ("Prefer", "partial"))).Is(200);
            Assert.Equal(moment, page["Replica-At"]);
            items.AddRange(page.Json.GetProperty("items").EnumerateArray());
            cursor = page.Field("next") is { } next ? $"&cursor={next}" : null;
        }

        return items;
    }

    /// <summary>
    /// With the target as it is written. A body waits for the node's consent: the server closes the connection after a target that it
    /// cannot parse, and a client that still sends would get a broken pipe instead of the refusal.
    /// </summary>
    public Task<TestResponse> SendRawTarget(string method, string target, HttpContent? body, (string Name, string Value) header) =>
        _cluster["n1"].SendRaw(method, target, body, body is null ? [header] : [header, ("Expect", "100-continue")]);

    /// <summary>Stores a document as one of many clients. Thread-safe.</summary>
    public async Task<TestResponse> Put(string path, string json)
    {
        TestResponse? answer = null;
        await Eventually.Holds(async () => (answer = await (await _cluster.AnyLeader()).Put(path, json, ActorHeaders)).Status != 307);
        return answer!;
    }

    public void Wrote(string position)
    {
        Saw(position);
        _ = _isPassing || _times.TryAdd(position, (Now, false));
    }

    public void Saw(string position) => _seen.Add(position);

    /// <summary>Whether a position is of a history that was left when a backup was restored.</summary>
    public bool IsLost(string position) => _lost.Contains(position);

    /// <summary>Checks that a version has the same time in every answer.</summary>
    /// <param name="told">With milliseconds, or only to the second.</param>
    public void AssertTime(string version, string? told, bool toTheSecond = false)
    {
        Assert.EndsWith(toTheSecond ? " GMT" : "Z", told, StringComparison.Ordinal);
        var time = DateTimeOffset.Parse(told!, CultureInfo.InvariantCulture);
        if (_times.TryGetValue(version, out var known))
        {
            Assert.InRange(time, known.Time.AddSeconds(known.IsExact ? toTheSecond ? -0.999 : 0 : -60), known.Time.AddSeconds(known.IsExact ? 0 : 60));
        }

        if (!toTheSecond)
        {
            _times[version] = (time, true);
        }
    }

    public void AssertTime(Expiry? expiry, string? told)
    {
        Assert.Equal(expiry is null, told is null);
        if (expiry?.From is { } from)
        {
            AssertTime(from, Text(DateTimeOffset.Parse(told!, CultureInfo.InvariantCulture) - expiry.Life));
        }
        else if (expiry is not null)
        {
            Assert.Equal(Text(expiry.At), told);
        }
    }

    /// <summary>Formats a time as the API does.</summary>
    public static string Text(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The cluster's time follows once a leader knows the clocks of a majority. What is written before may have the old time.</summary>
    public async Task AdvanceTime(TimeSpan time, Func<Task<bool>> isKnown)
    {
        _ahead += time;
        SetClocks();
        _isPassing = true;
        await Eventually.Holds(isKnown);
        _isPassing = false;
    }

    /// <param name="meanwhile">What is done while one of several nodes is away.</param>
    public async Task Restart(bool gently, Func<Task> meanwhile)
    {
        var name = _cluster.Nodes.ElementAt(_asked++ % _cluster.Nodes.Count).Name;
        await (gently ? _cluster.Stop(name) : _cluster.Kill(name));
        if (_cluster.Voters.Count > 1)
        {
            await _cluster.Leader();
            await meanwhile();
        }

        await _cluster.Start(name);
        SetClocks();
        await _cluster.Leader();
    }

    /// <returns>The backup, and the position up to which it has all.</returns>
    public async Task<(byte[] File, string Through)> BackUp()
    {
        var answer = (await (await _cluster.Leader()).Get("/cluster/backup")).Is(200);
        var name = answer["Content-Disposition"]!.Split('=')[1].Split(';')[0].Trim('"');
        return (answer.Bytes, name[(name.LastIndexOf('-') + 1)..^".db".Length]);
    }

    public async Task Restore(byte[] backup, long through, EventStreamClient open)
    {
        await _cluster.Stop([.. _cluster.Voters.Keys]);
        _lost.UnionWith(_seen.Concat(open.Received.Select(item => item.EventId).OfType<string>())
            .Where(position => ModelStore.IndexOf(position) > through));
        foreach (var name in _cluster.Voters.Keys)
        {
            Directory.Delete(Path.Combine(_cluster.Folder, name), recursive: true);
        }

        var file = Path.Combine(_cluster.Folder, "backup.db");
        await File.WriteAllBytesAsync(file, backup, TestContext.Current.CancellationToken);
        DataDirectory.Recover(Path.Combine(_cluster.Folder, "n1"), file, "restreplicas", new("n1"), _ => { }, force: false);
        foreach (var name in _cluster.Voters.Keys)
        {
            await _cluster.Start(name);
        }

        SetClocks();
        var leader = await _cluster.Leader();
        foreach (var name in _cluster.Voters.Keys.Skip(1))
        {
            await Eventually.Holds(async () => (await leader.Send("PUT", $"/cluster/voters/{name}")).Status == 200);
        }
    }

    /// <summary>A follower names no leader while heartbeats are overdue, which a busy machine can cause at any time.</summary>
    private void AssertNodeHeaders(WebNode node, TestResponse answer)
    {
        var leads = node.Status.Leads;
        Assert.Equal((node.Name, leads ? "leader" : "follower"), (answer["Replica-Node"], answer["Replica-Role"]));

        string?[] leaderUrls = leads ? [node.Url] : [null, .. _cluster.Nodes.Where(other => other != node).Select(other => other.Url)];
        Assert.Contains(answer["Replica-Leader"], leaderUrls);
    }

    private void SetClocks()
    {
        foreach (var node in _cluster.Nodes)
        {
            node.Clock.MillisecondsAhead = (long)_ahead.TotalMilliseconds;
        }
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
