using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Connections;

/// <summary>Tells the user when a node keeps redirecting to a leader that this machine cannot reach. The client retries silently.</summary>
internal sealed class RedirectWatch(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>Most failovers are over sooner. During one, followers still redirect to the former leader.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();

    /// <summary>The last redirect, until its target responds.</summary>
    private Redirect? _unanswered;

    /// <summary>Says why the target of a redirect does not respond, and what to do.</summary>
    public static string Explain(Uri from, Uri to, Exception error) =>
        $"{AddressOf(from)} redirects to the leader. {ClusterCredentials.Explain(to, error)} "
        + "If this machine cannot reach that address, set Writes:OnFollower to Forward on the nodes.";

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var url = request.RequestUri!;
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            RecordResponse(url, response);
            return response;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            RecordFailure(url, error);
            throw;
        }
    }

    private static string AddressOf(Uri url) => url.GetLeftPart(UriPartial.Authority);

    private void RecordResponse(Uri url, HttpResponseMessage response)
    {
        lock (_lock)
        {
            if (_unanswered?.LeadsTo(url) == true)
            {
                _unanswered = null;
            }

            if (response is { StatusCode: HttpStatusCode.TemporaryRedirect, Headers.Location: { IsAbsoluteUri: true } leader }
                && _unanswered?.LeadsTo(leader) != true)
            {
                _unanswered = new Redirect(url, leader, Stopwatch.GetTimestamp());
            }
        }
    }

    private void RecordFailure(Uri url, Exception error)
    {
        lock (_lock)
        {
            if (_unanswered is { IsReported: false } redirect && redirect.LeadsTo(url) && Stopwatch.GetElapsedTime(redirect.At) >= Patience)
            {
                _unanswered = redirect with { IsReported = true };
                ProgressBar.Say($"{Explain(redirect.From, redirect.To, error)} Still trying.");
            }
        }
    }

    /// <param name="At">The timestamp of the first redirect to this target.</param>
    private sealed record Redirect(Uri From, Uri To, long At)
    {
        public bool IsReported { get; init; }

        public bool LeadsTo(Uri url) => AddressOf(url) == AddressOf(To);
    }
}
