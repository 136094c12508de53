using RestReplicas.Common;

namespace RestReplicas.Telemetry;

/// <summary>Logs why a collector gets no traces, at most once an hour. The exporter itself does not log this.</summary>
internal sealed partial class CollectorHandler(ILogger log) : DelegatingHandler(
    new SocketsHttpHandler { AllowAutoRedirect = false, ActivityHeadersPropagator = null, ConnectCallback = HostNames.Connect })
{
    private static readonly TimeSpan Silence = TimeSpan.FromHours(1);

    private DateTime _reported;

    /// <summary>The exporter calls only this synchronous method, from a single thread.</summary>
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var response = base.Send(request, cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                Report(request, $"it answers {(int)response.StatusCode}.");
            }

            return response;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            Report(request, e is HttpRequestException ? OutboundProxy.DescribeRefusal(e) ?? e.Message : "it does not answer in time.");
            throw;
        }
    }

    private void Report(HttpRequestMessage request, string cause)
    {
        if (DateTime.UtcNow - _reported > Silence)
        {
            _reported = DateTime.UtcNow;
            var collector = request.RequestUri!;
            var explanation = $"{cause.TrimEnd('.')}.{OutboundProxy.Advise(collector)}";
            LogLost(log, collector.GetLeftPart(UriPartial.Authority), explanation.TrimEnd('.'));
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Traces do not reach {Collector} (Traces:To): {Cause}. They are dropped until it accepts them; nothing else depends on it")]
    private static partial void LogLost(ILogger log, string collector, string cause);
}
