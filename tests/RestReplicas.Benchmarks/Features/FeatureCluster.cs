namespace RestReplicas.Benchmarks.Features;

/// <summary>Three nodes of a build, with a feature. Each document has its key in the field <c>code</c>.</summary>
internal sealed class FeatureCluster(Feature feature, string logs) : Ours(new Loopback(), logs, feature.Settings)
{
    /// <summary>The length of <c>"code":"123456789",</c>.</summary>
    private const int CodeBytes = 19;

    public override Exchange Put => base.Put with
    {
        Body = Samples.OfLength(Samples.Bytes - CodeBytes).Insert(1, $"\"code\":\"{Exchange.Key}\","),
    };

    public override async Task Begin(CancellationToken cancelled)
    {
        await base.Begin(cancelled);
        foreach (var (path, json) in feature.Definitions)
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            using var body = new StringContent(json, Encoding.UTF8, "application/json");
            await Done($"PUT {path}", http.PutAsync(new Uri(Urls[await Leader(cancelled)], $"/v1/bench/{path}"), body, cancelled));
        }
    }
}
