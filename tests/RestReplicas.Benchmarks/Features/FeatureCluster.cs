namespace RestReplicas.Benchmarks.Features;

/// <summary>Three nodes of a build, with a feature. Each document has its key in the field <c>code</c>.</summary>
internal sealed class FeatureCluster(Feature feature, string program, string logs) : Ours(new Loopback(), logs, feature.Settings)
{
    /// <summary>The length of <c>"code":"123456789",</c>.</summary>
    private const int CodeBytes = 19;

    private readonly Dictionary<string, string?> _tls = [];

    public override Exchange Put => base.Put with
    {
        Body = Samples.OfLength(Samples.Bytes - CodeBytes).Insert(1, $"\"code\":\"{Exchange.Key}\","),
    };

    public override async Task Begin(CancellationToken cancelled)
    {
        if (feature.HasPeerTls)
        {
            using var authority = new TestAuthority(Data);
            authority.Issue("node");
            _tls["Tls__Authority"] = authority.File;
            _tls["Tls__PeerCertificate"] = authority.Certificate("node");
            _tls["Tls__PeerKey"] = authority.Key("node");
        }

        await base.Begin(cancelled);
        if (feature.Definition is var (path, json))
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            using var body = new StringContent(json, Encoding.UTF8, "application/json");
            await Done($"PUT {path}", http.PutAsync(new Uri(Urls[await Leader(cancelled)], $"/v1/bench/{path}"), body, cancelled));
        }
    }

    protected override string PeerUrl(int member) =>
        feature.HasPeerTls ? $"https://{Testbed.ForPeers(member).Authority}" : base.PeerUrl(member);

    protected override (string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string?> Environment) Command(
        int member) => (Programs.DotNet, [program], base.Command(member).Environment.Concat(_tls).ToDictionary());
}
