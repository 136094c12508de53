namespace RestReplicas.Benchmarks.Testbeds;

/// <summary>All members on 127.0.0.1, where they reach each other only through proxies that delay. Clients connect directly.</summary>
internal sealed class DistantLoopback : Loopback
{
    private readonly Dictionary<Uri, DelayProxy> _proxies = [];
    private volatile TimeSpan[] _distances = new TimeSpan[Members];

    public DistantLoopback()
    {
        for (var member = 0; member < Members; member++)
        {
            AddProxy(member, ForPeers(member));
            AddProxy(member, ForClients(member));
        }
    }

    /// <summary>The members' process ids, in their order. They tell a proxy which member calls.</summary>
    public Func<IEnumerable<int>> Processes { get; set; } = () => [];

    public override Uri SeenByMembers(Uri listener) => new UriBuilder(listener) { Port = _proxies[listener].Port }.Uri;

    /// <summary>Sets the round trip between all members, and another one to and from one of them.</summary>
    public void SetRoundTrips(TimeSpan usual, int farMember, TimeSpan far) =>
        _distances = [.. Enumerable.Range(0, Members).Select(member => member == farMember ? far : usual)];

    public override ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies.Values)
        {
            proxy.Dispose();
        }

        return base.DisposeAsync();
    }

    private void AddProxy(int member, Uri listener) => _proxies[listener] = new DelayProxy(listener.Port, port =>
    {
        var processes = Processes().ToList();
        var owner = Sockets.Owner(port, _proxies[listener].Port, processes);
        var caller = owner is { } process ? processes.IndexOf(process) : member;
        return () => TimeSpan.FromTicks(Math.Max(_distances[member].Ticks, _distances[caller].Ticks));
    });
}
