namespace RestReplicas.Local.LocalCluster;

/// <summary>The processes of a cluster's replicas, and its current leader.</summary>
/// <param name="all">This cluster and its neighbours.</param>
internal sealed class RunningCluster(ClusterPlan plan, IReadOnlyList<ClusterPlan> all, string? redis) : IDisposable
{
    /// <summary>A time without a leader is reported only if it lasts this long.</summary>
    private static readonly TimeSpan IgnoredGap = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(1) };
    private DateTime _lastSeen = DateTime.UtcNow;

    public ClusterPlan Plan { get; } = plan;

    public IReadOnlyList<LocalReplica> Replicas { get; } =
        [.. plan.Members.Select(member => new LocalReplica(member, Settings(member, plan, all, redis)))];

    public Member? Leader { get; private set; }

    /// <summary>Asks all replicas whether they lead, as load balancers do.</summary>
    /// <returns>Whether the leader has changed.</returns>
    public async Task<bool> UpdateLeader()
    {
        var results = await Task.WhenAll(Plan.Members.Select(IsLeader));
        var leading = Plan.Members.Where((_, i) => results[i]).ToList();
        var former = Leader;
        if (leading.Count > 0)
        {
            _lastSeen = DateTime.UtcNow;

            // During a change of leader, the old and the new leader may both answer yes for a moment. Then the new leader counts.
            Leader = leading.Find(m => m != former) ?? leading[0];
        }
        else if (DateTime.UtcNow - _lastSeen >= IgnoredGap)
        {
            Leader = null;
        }

        return Leader != former;
    }

    public void Dispose()
    {
        _http.Dispose();
        foreach (var replica in Replicas)
        {
            replica.Dispose();
        }
    }

    private async Task<bool> IsLeader(Member member)
    {
        try
        {
            using var response = await _http.GetAsync(new Uri(member.Url + "/health/leader"));
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    /// <summary>The settings of one replica, as environment variables. All others come from appsettings.json.</summary>
    private static Dictionary<string, string> Settings(Member member, ClusterPlan plan, IReadOnlyList<ClusterPlan> all, string? redis)
    {
        var settings = new Dictionary<string, string>
        {
            ["Node__Name"] = member.Name,
            ["Node__PublicUrl"] = member.Url,
            ["Node__PeerUrl"] = member.PeerUrl,
            ["Node__DataDirectory"] = member.Directory,
        };

        foreach (var voter in plan.Members)
        {
            settings[$"Cluster__Voters__{voter.Name}"] = voter.PeerUrl;
        }

        const string SecretFile = "Cluster__SecretFile";
        if ((Environment.GetEnvironmentVariable("Cluster__Secret") ?? Environment.GetEnvironmentVariable(SecretFile)) is null)
        {
            settings[SecretFile] = Path.GetFullPath(plan.SecretFile);
        }

        if (!plan.IsAlone)
        {
            settings["Cluster__Name"] = plan.Name;
            foreach (var neighbour in all.Where(other => other != plan))
            {
                settings[$"Cluster__Neighbours__{neighbour.Name}"] = neighbour.Members.Single(other => other.Name == member.Name).Url;
            }
        }

        if (redis is not null)
        {
            settings["Lease__Redis__0"] = redis;
        }

        return settings;
    }
}
