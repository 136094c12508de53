using Microsoft.Net.Http.Headers;

namespace RestReplicas.Common.Tracing;

/// <summary>The spans that this service adds to traces. Without <c>Traces:To</c>, none are created.</summary>
public static class Spans
{
    public static readonly ActivitySource Source = new("RestReplicas");

    /// <summary>The span of the client's request in progress; null if the request is not traced.</summary>
    internal static Activity? OfRequest =>
        Source.HasListeners() && Activity.Current is { } current && current.Source == Source ? current : null;

    /// <summary>Starts a span for forwarding the request, and passes its id on, so that the other node's spans join the trace.</summary>
    public static Activity? Forward(HttpRequest request)
    {
        var span = OfRequest is null ? null : Source.StartActivity("forwarded to the leader", ActivityKind.Client);
        if (span is not null)
        {
            request.Headers[HeaderNames.TraceParent] = span.Id;
        }

        return span;
    }
}
