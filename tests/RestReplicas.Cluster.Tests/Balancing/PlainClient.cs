using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <param name="Error">Null: it succeeded.</param>
internal sealed record Exchange(string What, TimeSpan Sent, TimeSpan Took, string? Error)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{What}, sent at {Sent.TotalSeconds:F3} s, {Took.TotalSeconds:F3} s: {Error ?? "fine"}");
}

/// <summary>
/// Appends to arrays, makes documents and reads, one after the other. It knows nothing of keys, redirects or repetition: what is not a success is
/// an error.
/// </summary>
/// <param name="addresses">It asks the first one that it is not to avoid.</param>
internal sealed class PlainClient(string name, IReadOnlyList<string> addresses, Func<TimeSpan> clock, Action<string> tell)
{
    public static readonly HttpClient Http = new(new ConnectErrorHandler(new() { AllowAutoRedirect = false, UseCookies = false, UseProxy = false }));

    /// <summary>Where all clients make documents.</summary>
    public const string Made = "/v1/made";

    /// <summary>Between an answer and the next request.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private volatile string? _asked;
    private int _number;

    public List<Exchange> Exchanges { get; } = [];

    /// <summary>What was appended, as it was answered, by array.</summary>
    public List<(string Array, string Value)> Appended { get; } = [];

    /// <summary>Documents that were made, as it was answered.</summary>
    public int Created { get; private set; }

    /// <summary>No client can know what became of a request to a node that dies. So it is told beforehand.</summary>
    public string? Avoided { get; set; }

    public bool Asks(string address) => _asked == address;

    /// <param name="array">The path of the array to append to now.</param>
    public async Task Run(Func<string> array, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var (path, value) = (array(), string.Create(CultureInfo.InvariantCulture, $"{name}-{++_number}"));
            if (await Succeeds("PATCH", path, $$"""[{"op":"add","path":"/items/-","value":"{{value}}"}]"""))
            {
                Appended.Add((path, value));
            }

            if (_number % 4 == 0 && await Succeeds("POST", Made, $$"""{"by":"{{value}}"}"""))
            {
                Created++;
            }

            await Succeeds("GET", path);
            await Task.Delay(Pause, CancellationToken.None);
        }
    }

    /// <summary>Sends a request to that very address: its path may have dots and the like.</summary>
    public static Task<Reply> Send(string method, string url, string? json = null, params (string Name, string? Value)[] headers) =>
        Http.Ask(method, new Uri(url, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }), json, headers);

    private async Task<bool> Succeeds(string method, string path, string? json = null)
    {
        var (sent, watch) = (clock(), Stopwatch.StartNew());
        var error = await Try(method, path, json);
        var exchange = new Exchange($"{method} {path}", sent, watch.Elapsed, error);
        Exchanges.Add(exchange);
        if (error is not null)
        {
            tell(exchange.ToString());
        }

        return error is null;
    }

    /// <summary>Returns the error, or null.</summary>
    private async Task<string?> Try(string method, string path, string? json)
    {
        _asked = addresses.First(address => address != Avoided);
        try
        {
            var (status, text, answer) = await Send(method, _asked + path, json);
            return answer.IsSuccessStatusCode ? null : $"{(int)status} {text}";
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return e.Message;
        }
        finally
        {
            _asked = null;
        }
    }
}
