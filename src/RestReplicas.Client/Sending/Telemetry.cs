using System.Diagnostics.Metrics;

namespace RestReplicas.Client.Sending;

/// <summary>
/// The span and the metrics of one request with all its attempts, by OpenTelemetry's conventions for database clients. The span is the
/// parent of those that <see cref="HttpClient"/> creates for the attempts.
/// </summary>
internal sealed class Telemetry : IDisposable
{
    private const string Name = "RestReplicas.Client";

    private static readonly ActivitySource Source = new(Name);
    private static readonly Meter Meter = new(Name);
    private static readonly Histogram<double> Duration = CreateDuration();

    private static readonly Counter<long> Retries =
        Meter.CreateCounter<long>("restreplicas.client.retries", "{retry}", "Attempts that were repeated, by the node that failed.");

    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly Operation _operation;
    private readonly Activity? _activity;
    private Node? _node;
    private HttpStatusCode? _status;
    private Exception? _error;

    private Telemetry(Request request)
    {
        _operation = Operation.Of(request);
        _activity = Source.StartActivity($"{request.Method} {request.Route}", ActivityKind.Client, parentContext: default, Tags());
        _activity?.SetTag("http.request.method", request.Method.Method);
        _activity?.SetTag("url.path", request.Path);
    }

    /// <summary>Returns null if nobody listens.</summary>
    public static Telemetry? Start(Request request) => Source.HasListeners() || Duration.Enabled || Retries.Enabled ? new(request) : null;

    /// <param name="status">Null if the node has not responded.</param>
    public void RecordAttempt(Node node, HttpStatusCode? status) => (_node, _status) = (node, status);

    /// <summary>Records that the last attempt is repeated.</summary>
    public void RecordRetry() => Retries.Add(1, Tags());

    public void RecordFailure(Exception error)
    {
        _error = error;
        _activity?.SetStatus(ActivityStatusCode.Error, error.Message);
    }

    public void Dispose()
    {
        var tags = Tags();
        foreach (var (name, value) in tags)
        {
            _activity?.SetTag(name, value);
        }

        Duration.Record(Stopwatch.GetElapsedTime(_started).TotalSeconds, tags);
        _activity?.Dispose();
    }

    private static Histogram<double> CreateDuration()
    {
        const string Instrument = "db.client.operation.duration";
        const string Description = "The duration of a request, with its retries.";
        var buckets = new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10] };
        return Meter.CreateHistogram(Instrument, "s", Description, tags: null, buckets);
    }

    /// <summary>Returns what is known so far.</summary>
    private TagList Tags()
    {
        var tags = new TagList { { "db.system.name", "restreplicas" }, { "db.operation.name", _operation.Name } };
        Add("db.collection.name", _operation.Collection);
        Add("server.address", _node?.Uri.IdnHost);
        Add("server.port", _node?.Uri.Port);
        Add("db.response.status_code", _status?.ToString("D"));
        Add("error.type", _error?.GetType().FullName);
        return tags;

        void Add(string name, object? value)
        {
            if (value is not null)
            {
                tags.Add(name, value);
            }
        }
    }
}
