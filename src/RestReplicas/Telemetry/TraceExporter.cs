using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using RestReplicas.Common.Tracing;

namespace RestReplicas.Telemetry;

/// <summary>
/// Sends this node's spans to <c>Traces:To</c>, in the background. At most 2048 spans wait for the collector; further ones are dropped, and
/// so are batches that it does not accept in time.
/// </summary>
internal sealed class TraceExporter : IDisposable
{
    /// <summary>How long a collector may take for one batch.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long spans wait before they are sent, in milliseconds. A node that is killed loses the spans of this time.</summary>
    private const int Delay = 1000;

    /// <summary>How long a stopping node waits until its last spans are sent, in milliseconds.</summary>
    private const int LastDelay = 1000;

    private readonly TracerProvider _provider;

    public TraceExporter(string to, ClusterOptions cluster, NodeOptions node, ILogger<TraceExporter> log)
    {
        // Always set the address and the protocol: otherwise they come from environment variables, or are those of localhost:4317.
        var options = new OtlpExporterOptions
        {
            Endpoint = new($"{to.TrimEnd('/')}/v1/traces"),
            Protocol = OtlpExportProtocol.HttpProtobuf,
            HttpClientFactory = () => new(new CollectorHandler(log)) { Timeout = TimeLimit, MaxResponseContentBufferSize = 64 * 1024 },
        };
        _provider = Sdk.CreateTracerProviderBuilder()
            .AddSource(Spans.Source.Name)
            .SetSampler(new AlwaysOnSampler()) // requests that are not traced have no spans anyway
            .ConfigureResource(resource =>
                resource.AddService(cluster.Name, serviceVersion: ProductVersion.Version, serviceInstanceId: node.Name))
            .AddProcessor(new BatchActivityExportProcessor(Create(options), scheduledDelayMilliseconds: Delay))
            .Build();
    }

    private static OtlpTraceExporter Create(OtlpExporterOptions options)
    {
        try
        {
            return new(options);
        }
        catch (ArgumentException)
        {
            throw new StartupException(
                "OTEL_EXPORTER_OTLP_HEADERS must be name=value pairs, separated by commas: authorization=Bearer x,tenant=y.");
        }
    }

    public void Dispose()
    {
        _provider.Shutdown(LastDelay);
        _provider.Dispose();
    }
}
