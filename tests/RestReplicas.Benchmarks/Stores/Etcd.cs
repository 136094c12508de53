using System.Net.Http.Json;

namespace RestReplicas.Benchmarks.Stores;

/// <summary>Three etcd with default settings, spoken to through their own JSON gateway.</summary>
internal sealed class Etcd(Testbed testbed, string logs, int documentBytes = Samples.Bytes) : HttpStore(testbed, logs)
{
    /// <summary>Digits are base64 as well: twelve of them are the nine bytes that a key of ours has.</summary>
    private const int KeyDigits = 12;

    public override Exchange Put { get; } =
        new("POST", "/v3/kv/put", $$"""{"key":"{{Exchange.Key}}","value":"{{Base64(Samples.OfLength(documentBytes))}}"}""", KeyDigits);

    /// <summary>The range from a zero byte to a zero byte stands for all keys.</summary>
    public override Exchange Watch { get; } =
        new("POST", "/v3/watch", """{"create_request":{"key":"AA==","range_end":"AA=="}}""", KeyDigits, "created");

    /// <summary>What a member has, is called serializable there.</summary>
    public override Exchange Get(bool linearizable) =>
        new("POST", "/v3/kv/range", $$"""{"key":"{{Exchange.Key}}","serializable":{{(linearizable ? "false" : "true")}}}""", KeyDigits, "value");

    public override HttpRequestMessage Write(Uri member, string key, string value) =>
        new(HttpMethod.Post, new Uri(member, "/v3/kv/put"))
        {
            Content = new StringContent($$"""{"key":"{{Base64(key)}}","value":"{{Base64(value)}}"}""", Encoding.UTF8, "application/json"),
        };

    /// <summary>Without a leader, or dropped by one, nothing was proposed; whatever else went wrong leaves a doubt.</summary>
    public override Verdict Judge(HttpResponseMessage answer, string body) =>
        answer.StatusCode == HttpStatusCode.OK ? Verdict.Acknowledged
        : body.Contains("no leader", StringComparison.Ordinal) || body.Contains("dropped", StringComparison.Ordinal) ? Verdict.Failed
        : Verdict.Unknown;

    public override async Task<bool> Leads(int member)
    {
        var (id, leader) = await Status(member);
        return id == leader;
    }

    public override async Task HandOver(int leader)
    {
        var (target, _) = await Status((leader + 1) % Testbed.Members);
        await Done("etcd's transfer", Http.PostAsJsonAsync(new Uri(Urls[leader], "/v3/maintenance/transfer-leadership"), new { targetID = target }));
    }

    protected override Task<bool> Serves(int member) => Yes(member, "/health");

    protected override (string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string?> Environment) Command(int member) => (
        Needed.Etcd,
        [
            "--name", Name(member),
            "--data-dir", Folder(member),
            "--listen-client-urls", Origin(Testbed.ForClients(member)),
            "--advertise-client-urls", Origin(Testbed.ForClients(member)),
            "--listen-peer-urls", PeerListener(member),
            "--initial-advertise-peer-urls", PeerUrl(member),
            "--initial-cluster", string.Join(',', Enumerable.Range(0, Testbed.Members).Select(m => $"{Name(m)}={PeerUrl(m)}")),
            "--initial-cluster-state", "new",
            .. TlsArguments(),
        ],
        new Dictionary<string, string?>());

    private string[] TlsArguments() => PeerTls is var (authority, certificate, key)
        ? ["--peer-trusted-ca-file", authority, "--peer-cert-file", certificate, "--peer-key-file", key, "--peer-client-cert-auth"]
        : [];

    private async Task<(string Id, string? Leader)> Status(int member)
    {
        using var answer = await Http.PostAsJsonAsync(new Uri(Urls[member], "/v3/maintenance/status"), new { });
        answer.EnsureSuccessStatusCode();
        using var status = JsonDocument.Parse(await answer.Content.ReadAsStringAsync());
        var id = status.RootElement.GetProperty("header").GetProperty("member_id").GetString()!;
        return (id, status.RootElement.TryGetProperty("leader", out var leader) ? leader.GetString() : null);
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
