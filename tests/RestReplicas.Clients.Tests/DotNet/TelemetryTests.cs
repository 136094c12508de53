using System.Diagnostics.Metrics;
using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>Listeners hear all stores of the process, so each test has a collection of its own.</summary>
public sealed class TelemetryTests
{
    private const string Source = "RestReplicas.Client";

    [Fact]
    public async Task A_span_keeps_its_name_and_has_the_attributes_of_a_database_client()
    {
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == Source,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        using var parent = new Activity("parent").Start();
        var nodes = new ScriptedNodes(_ => Written());

        await nodes.Store("http://n1:8081").Collection<Counter>("spans").DeleteAsync("a", cancellationToken: Cancelled);

        var span = Assert.Single(spans, span => span.DisplayName == "DELETE /v1/spans");
        Assert.Same(parent, span.Parent);
        Assert.Equal(
            "db.collection.name=spans db.operation.name=delete db.response.status_code=200 db.system.name=restreplicas "
            + "http.request.method=DELETE server.address=n1 server.port=8081 url.path=/v1/spans/a",
            Describe(span.TagObjects));
    }

    [Fact]
    public async Task A_request_has_one_duration_and_each_retry_is_counted()
    {
        var measured = new ConcurrentQueue<(string Instrument, double Value, string Tags)>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) => Listen(instrument);
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        listener.Start();
        var nodes = new ScriptedNodes(got => got.Number switch
        {
            1 => throw new HttpRequestException("reset"),
            2 => Refusal(HttpStatusCode.ServiceUnavailable, "no-leader"),
            _ => Refusal(HttpStatusCode.Forbidden, "forbidden"),
        });
        var metered = nodes.Store(timeout: Eventually.Limit).Collection<Counter>("metered");

        var started = Stopwatch.GetTimestamp();
        await Assert.ThrowsAsync<ReplicaStoreException>(() => metered.GetAsync("a", cancellationToken: Cancelled));

        const string Call = "db.collection.name=metered db.operation.name=get";
        const string Node = "server.address=n1 server.port=80";
        (string, string)[] expected =
        [
            ("restreplicas.client.retries {retry}", $"{Call} db.system.name=restreplicas {Node}"),
            ("restreplicas.client.retries {retry}", $"{Call} db.response.status_code=503 db.system.name=restreplicas {Node}"),
            ("db.client.operation.duration s",
                $"{Call} db.response.status_code=403 db.system.name=restreplicas error.type={typeof(ReplicaStoreException)} {Node}"),
        ];
        var own = measured.Where(each => each.Tags.StartsWith(Call, StringComparison.Ordinal)).ToList();
        Assert.Equal(expected, own.Select(each => (each.Instrument, each.Tags)));
        Assert.Equal([1, 1], own[..2].Select(each => each.Value));
        Assert.InRange(own[2].Value, double.Epsilon, Stopwatch.GetElapsedTime(started).TotalSeconds);

        void Listen(Instrument instrument)
        {
            if (instrument.Meter.Name == Source)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        }

        void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
            measured.Enqueue(($"{instrument.Name} {instrument.Unit}", value, Describe(tags.ToArray())));
    }

    private static string Describe(IEnumerable<KeyValuePair<string, object?>> tags) =>
        string.Join(' ', tags.Select(tag => $"{tag.Key}={tag.Value}").Order(StringComparer.Ordinal));
}
