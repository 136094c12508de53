namespace RestReplicas.Benchmarks.Stores;

/// <summary>Three replicas and one Redis.</summary>
/// <param name="extra">Additional environment variables for the replicas.</param>
internal sealed class Ours(
    Testbed testbed, string logs, IReadOnlyDictionary<string, string?>? extra = null, int documentBytes = Samples.Bytes)
    : HttpStore(testbed, logs)
{
    private const int KeyDigits = 9;
    private const string AnyDocument = $"/v1/bench/{Exchange.Key}";
    private static readonly TimeSpan RedisLimit = TimeSpan.FromSeconds(10);
    private readonly string _redis = string.Create(CultureInfo.InvariantCulture, $"{testbed.Here}:{Ports.Free(1)[0]}");
    private ChildProcess? _redisProcess;

    /// <summary>The RestReplicas.dll that the nodes run.</summary>
    public string Program { get; init; } = Programs.Replica;

    /// <summary>False for elections without a lease.</summary>
    public bool HasRedis { get; init; } = true;

    public override async Task StartAll()
    {
        if (HasRedis)
        {
            await StartRedis();
        }

        await base.StartAll();
    }

    public async Task StartRedis()
    {
        var port = _redis.Split(':')[1];
        string[] arguments =
            ["--bind", Testbed.Here, "--port", port, "--protected-mode", "no", "--save", "", "--appendonly", "no", "--dir", Data];
        _redisProcess = new ChildProcess(Needed.Redis, arguments, log: Path.Combine(Logs, "redis.log"));
        await _redisProcess.WaitForLine("Ready to accept connections", RedisLimit);
    }

    public async Task KillRedis()
    {
        if (_redisProcess is { } redis)
        {
            _redisProcess = null;
            redis.Signal(Posix.SigKill);
            await redis.DisposeAsync();
        }
    }

    /// <summary>The process ids of the nodes, and of Redis if it runs.</summary>
    public override IEnumerable<int> Processes => _redisProcess is null ? base.Processes : base.Processes.Append(_redisProcess.Id);

    public override Exchange Put { get; } = new("PUT", AnyDocument, Samples.OfLength(documentBytes), KeyDigits);

    public override Exchange Watch { get; } =
        new("GET", "/v1/bench/_changes?include=document", null, KeyDigits, "retry:") { Accept = "text/event-stream" };

    public override Exchange Get(bool linearizable) =>
        new("GET", linearizable ? $"{AnyDocument}?consistency=linearizable" : AnyDocument, null, KeyDigits, Samples.Name);

    public override HttpRequestMessage Write(Uri member, string key, string value) =>
        new(HttpMethod.Put, new Uri(member, $"/v1/bench/{key}"))
        {
            Content = new StringContent($$"""{"value":"{{value}}"}""", Encoding.UTF8, "application/json"),
        };

    /// <summary>503 and 429 say that nothing happened; every other refusal is in doubt.</summary>
    public override Verdict Judge(HttpResponseMessage answer, string body) => answer.StatusCode switch
    {
        HttpStatusCode.OK or HttpStatusCode.Created => Verdict.Acknowledged,
        HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests => Verdict.Failed,
        _ => Verdict.Unknown,
    };

    public override async Task<bool> Leads(int member) => await Yes(member, "/health/leader");

    public override Task HandOver(int leader) => Done("The transfer", Http.PostAsync(new Uri(Urls[leader], "/cluster/transfer"), content: null));

    /// <summary>Hands over to a member, unless it leads already.</summary>
    public async Task MakeLeader(int member, CancellationToken cancelled)
    {
        if (await Leader(cancelled) is var leader && leader != member)
        {
            await Done("The transfer", Http.PostAsync(new Uri(Urls[leader], $"/cluster/transfer?to={Name(member)}"), content: null, cancelled));
        }
    }

    /// <summary>Takes a follower's vote away.</summary>
    public Task MakeLearner(int leader, int member) => Done("Making a voter a learner", Http.DeleteAsync(new Uri(Urls[leader], $"/cluster/voters/{Name(member)}")));

    /// <summary>Deletes the data directory of a stopped node.</summary>
    public void Wipe(int member) => Directory.Delete(Folder(member), recursive: true);

    /// <summary>Megabytes (10⁶ bytes) in a member's data directory; a file that goes meanwhile counts for nothing.</summary>
    public double DiskMegabytes(int member) => FolderSize.Megabytes(Folder(member));

    /// <summary>Megabytes in a member's WAL.</summary>
    public double WalMegabytes(int member) => FolderSize.Megabytes(Folder(member), "*-wal");

    /// <summary>The index up to which each member has applied the log; null where the asked node does not know.</summary>
    public async Task<IReadOnlyList<long?>> Applied(int asked)
    {
        try
        {
            using var picture = JsonDocument.Parse(await Http.GetStringAsync(new Uri(Urls[asked], "/cluster")));
            var nodes = picture.RootElement.GetProperty("nodes").EnumerateArray().ToDictionary(n => n.GetProperty("name").GetString()!);
            return [.. Enumerable.Range(0, Testbed.Members).Select(m =>
                nodes.TryGetValue(Name(m), out var node) && node.TryGetProperty("applied", out var applied)
                && applied.ValueKind == JsonValueKind.String
                    ? long.Parse(applied.GetString()!.Split('.')[1], CultureInfo.InvariantCulture)
                    : (long?)null)];
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return new long?[Testbed.Members];
        }
    }

    public override async ValueTask DisposeAsync()
    {
        if (_redisProcess is not null)
        {
            await _redisProcess.DisposeAsync();
        }

        await base.DisposeAsync();
    }

    protected override async Task<bool> Serves(int member) => await Yes(member, "/health/ready");

    protected override (string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string?> Environment) Command(int member)
    {
        var environment = new Dictionary<string, string?>(extra ?? new Dictionary<string, string?>())
        {
            ["Node__Name"] = Name(member),
            ["Node__PublicUrl"] = Origin(Testbed.SeenByMembers(Testbed.ForClients(member))),
            ["Node__PublicListen"] = Origin(Testbed.ForClients(member)),
            ["Node__PeerUrl"] = PeerUrl(member),
            ["Node__PeerListen"] = PeerListener(member),
            ["Node__DataDirectory"] = Folder(member),
            ["Cluster__Secret"] = "only for this benchmark",
        };
        if (!Testbed.ForClients(member).IsLoopback)
        {
            environment["Access__Anonymous"] = "true";
        }

        if (HasRedis)
        {
            environment["Lease__Redis__0"] = _redis;
        }

        if (PeerTls is var (authority, certificate, key))
        {
            environment["Tls__Authority"] = authority;
            environment["Tls__PeerCertificate"] = certificate;
            environment["Tls__PeerKey"] = key;
        }

        for (var voter = 0; voter < Members; voter++)
        {
            environment[$"Cluster__Voters__{Name(voter)}"] = PeerUrl(voter);
        }

        return (Programs.DotNet, [Program], environment);
    }
}
