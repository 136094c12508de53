using System.Diagnostics.Metrics;

namespace RestReplicas.Telemetry;

/// <summary>
/// An instrument in the data model of Prometheus: a series for each set of labels. Names follow OpenTelemetry's rules for
/// Prometheus, so that dashboards for ASP.NET Core work.
/// </summary>
internal sealed class MetricFamily
{
    /// <summary>The maximum number of series. Further ones are ignored; there should be none, because labels have few values.</summary>
    private const int MaxSeries = 1000;

    /// <summary>
    /// The upper bounds of buckets, in seconds, because every histogram here measures durations. ASP.NET Core suggests 5 ms as the lowest
    /// bound, but most requests here are faster.
    /// </summary>
    private static readonly double[] Bounds =
        [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, double.PositiveInfinity];

    /// <summary>Counters in .NET 10, and gauges from .NET 11 on. Their names must not change with the runtime.</summary>
    private static readonly string[] FormerCounters = ["dotnet.thread_pool.thread.count", "dotnet.thread_pool.queue.length"];

    /// <summary>The series by their labels, which are in Prometheus' format without the braces.</summary>
    private readonly Dictionary<string, Series> _series = [];
    private readonly Instrument _instrument;
    private readonly string _type;

    public MetricFamily(Instrument instrument)
    {
        _instrument = instrument;
        _type = instrument.GetType().Name switch
        {
            _ when FormerCounters.Contains(instrument.Name) => "counter",
            var kind when kind.StartsWith("Histogram", StringComparison.Ordinal) => "histogram",
            var kind when kind.Contains("UpDown", StringComparison.Ordinal) || kind.Contains("Gauge", StringComparison.Ordinal) => "gauge",
            _ => "counter",
        };
        var unit = instrument.Unit switch { "s" => "_seconds", "By" => "_bytes", _ => "" };
        Name = instrument.Name.Replace('.', '_') + unit + (_type == "counter" ? "_total" : "");
    }

    public string Name { get; }

    /// <summary>Records a measurement. Runs on any thread, for every request.</summary>
    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var key = Format(labels);
        lock (_series)
        {
            if (!_series.TryGetValue(key, out var series))
            {
                if (_series.Count == MaxSeries)
                {
                    return;
                }

                series = new Series();
                _series.Add(key, series);
            }

            series.Sum += value;
            if (_type == "histogram")
            {
                var at = Array.BinarySearch(Bounds, value);
                series.Counts[at < 0 ? ~at : at]++;
            }
        }
    }

    /// <summary>Resets an observable instrument: each collection reports all of its values again.</summary>
    public void Reset()
    {
        lock (_series)
        {
            if (_instrument.IsObservable)
            {
                _series.Clear();
            }
        }
    }

    public void Write(StringBuilder text)
    {
        lock (_series)
        {
            if (_series.Count == 0)
            {
                return;
            }

            text.Append(CultureInfo.InvariantCulture, $"# HELP {Name} {Escape(_instrument.Description)}\n# TYPE {Name} {_type}\n");
            foreach (var (labels, series) in _series)
            {
                if (_type != "histogram")
                {
                    WriteLine(text, "", labels, series.Sum);
                    continue;
                }

                var count = 0L;
                var separator = labels.Length > 0 ? "," : "";
                for (var i = 0; i < Bounds.Length; i++)
                {
                    count += series.Counts[i];
                    WriteLine(text, "_bucket", $"{labels}{separator}le=\"{Number(Bounds[i])}\"", count);
                }

                WriteLine(text, "_sum", labels, series.Sum);
                WriteLine(text, "_count", labels, count);
            }
        }
    }

    private void WriteLine(StringBuilder text, string suffix, string labels, double value) =>
        text.Append(Name).Append(suffix).Append(labels.Length > 0 ? $"{{{labels}}}" : "").Append(' ').Append(Number(value)).Append('\n');

    private static string Format(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in labels)
        {
            var escaped = Escape(value?.ToString()).Replace("\"", "\\\"", StringComparison.Ordinal);
            text.Append(text.Length > 0 ? "," : "").Append(name.Replace('.', '_')).Append("=\"").Append(escaped).Append('"');
        }

        return text.ToString();
    }

    private static string Escape(string? text) =>
        (text ?? "").Replace("\\", @"\\", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);

    private static string Number(double value) => double.IsPositiveInfinity(value) ? "+Inf" : value.ToString(CultureInfo.InvariantCulture);

    private sealed class Series
    {
        public double Sum { get; set; }

        /// <summary>The count of each bucket, not cumulative.</summary>
        public long[] Counts { get; } = new long[Bounds.Length];
    }
}
