namespace RestReplicas.Harness.Servers;

/// <summary>A real load balancer with the very file that compose/ gives its users.</summary>
internal abstract class Balancer : IAsyncDisposable
{
    private ChildProcess? _process;

    public string Url => "http://" + Address;

    /// <summary>What it listens on.</summary>
    protected string Address { get; } = $"127.0.0.1:{Ports.Free()}";

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }
    }

    protected static string Configuration(string name) => Path.Combine(Programs.Repository, "compose", name);

    /// <summary>The variables that the files of all balancers have.</summary>
    /// <param name="place">Where the balancer is told that a node is.</param>
    protected Dictionary<string, string?> Variables(TestCluster cluster, Func<ReplicaProcess, Uri, string> place)
    {
        var variables = new Dictionary<string, string?> { ["RESTREPLICAS_BIND"] = Address };
        for (var i = 0; i < cluster.Nodes.Count; i++)
        {
            variables[$"RESTREPLICAS_N{i + 1}"] = place(cluster.Nodes[i], new Uri(cluster.Nodes[i].Url));
        }

        return variables;
    }

    /// <summary>
    /// Until a node answers through it. HAProxy takes every node for the leader until it has checked them, and ends what is under
    /// way to those that it then finds are not: the first write may be answered 502.
    /// </summary>
    protected async Task Start(ChildProcess process)
    {
        _process = process;
        using var http = new HttpClient { BaseAddress = new Uri(Url) };
        await Eventually.Holds(
            async () =>
            {
                Assert.False(process.Ended, string.Join('\n', process.Output));
                try
                {
                    using var answer = await http.PostAsync("/health/leader", content: null);
                    return answer.Headers.TryGetValues("Replica-Node", out _) || (int)answer.StatusCode is not (503 or 504);
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            },
            () => string.Join('\n', process.Output));
    }
}
