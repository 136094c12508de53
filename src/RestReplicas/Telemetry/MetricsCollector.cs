using System.Diagnostics.Metrics;
using RestReplicas.Backups.Schedule;
using RestReplicas.Common.Credentials;
using RestReplicas.Documents.History;
using RestReplicas.Replication;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Telemetry;

/// <summary>
/// Collects this node's measurements from .NET's meters. It is created by the first request for metrics, so a node that is not
/// monitored measures nothing. Counters start at zero then, as after a restart.
/// </summary>
public sealed class MetricsCollector : IDisposable
{
    /// <summary>The meters of this service, of requests (http.server.*) and of the process (dotnet.*).</summary>
    private static readonly string[] Meters = [NodeMetrics.Name, "Microsoft.AspNetCore.Hosting", "System.Runtime"];

    private readonly SortedDictionary<string, MetricFamily> _families = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private readonly MeterListener _listener = new();

    public MetricsCollector(
        IMeterFactory meters,
        Node node,
        ReplicationOptions replication,
        DataDirectory directory,
        NodeCredentials credentials,
        ScheduledBackups backups,
        HistoryMonitor history)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            // Other nodes in this process, such as those of the warmup, have meters of the same names.
            if (Meters.Contains(instrument.Meter.Name) && (instrument.Meter.Scope is null || instrument.Meter.Scope == meters))
            {
                lock (_lock)
                {
                    var family = new MetricFamily(instrument);
                    _families[family.Name] = family;
                    listener.EnableMeasurementEvents(instrument, family);
                }
            }
        };
        _listener.SetMeasurementEventCallback<double>((_, value, labels, family) => ((MetricFamily)family!).Record(value, labels));
        _listener.SetMeasurementEventCallback<long>((_, value, labels, family) => ((MetricFamily)family!).Record(value, labels));
        _listener.SetMeasurementEventCallback<int>((_, value, labels, family) => ((MetricFamily)family!).Record(value, labels));
        NodeMetrics.Create(meters, node, replication, directory, credentials, backups, history);
        _listener.Start();
    }

    /// <summary>Returns all metrics in Prometheus' text format 0.0.4.</summary>
    public string Text()
    {
        var text = new StringBuilder();
        lock (_lock)
        {
            foreach (var family in _families.Values)
            {
                family.Reset();
            }

            _listener.RecordObservableInstruments();
            foreach (var family in _families.Values)
            {
                family.Write(text);
            }
        }

        return text.ToString();
    }

    public void Dispose() => _listener.Dispose();
}
