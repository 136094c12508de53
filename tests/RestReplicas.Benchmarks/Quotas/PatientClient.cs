namespace RestReplicas.Benchmarks.Quotas;

/// <summary>
/// Repeats each write until it is acknowledged. It stays with the member that served it last, follows redirects, and asks the next member
/// after a failure.
/// </summary>
internal sealed class PatientClient(HttpStore store) : IDisposable
{
    private static readonly TimeSpan AttemptLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WriteLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(100);
    private static readonly string Value = new('x', 180);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }) { Timeout = AttemptLimit };

    /// <summary>The member that gets the next write.</summary>
    public Uri Member { get; set; } = store.Urls[0];

    public async Task Write(CancellationToken cancelled)
    {
        var key = Random.Shared.Next(Samples.Keys).ToString(CultureInfo.InvariantCulture);
        var watch = Stopwatch.StartNew();
        var member = Member;
        while (!await TryWrite(member, key, cancelled))
        {
            if (watch.Elapsed > WriteLimit)
            {
                throw new Refusal($"A write was not acknowledged within {WriteLimit.TotalMinutes} minutes.");
            }

            member = After(member);
            Member = member;
            await Task.Delay(PauseAfterFailure, cancelled);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<bool> TryWrite(Uri member, string key, CancellationToken cancelled)
    {
        try
        {
            using var request = store.Write(member, key, Value);
            using var response = await _http.SendAsync(request, cancelled);
            if (store.Judge(response, await response.Content.ReadAsStringAsync(cancelled)) != Verdict.Acknowledged)
            {
                return false;
            }

            Member = store.Urls.First(url => url.Port == request.RequestUri!.Port); // a redirect has changed the request
            return true;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException && !cancelled.IsCancellationRequested)
        {
            return false;
        }
    }

    private Uri After(Uri member) => store.Urls.SkipWhile(url => url != member).Skip(1).FirstOrDefault() ?? store.Urls[0];
}
