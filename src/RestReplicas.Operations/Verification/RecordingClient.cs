using System.Net.Http.Headers;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>
/// Sends random requests to random nodes, one at a time, and records them with their responses. It repeats a write only with an idempotency
/// key. All attempts then count as one operation.
/// </summary>
/// <param name="keysAtOnce">The number of documents in use at a time. All clients use the same documents.</param>
internal sealed class RecordingClient(
    string name, int seed, IReadOnlyList<Uri> nodes, string collection, int keysAtOnce, HttpClient http, Func<TimeSpan> clock)
{
    private const int MaxAttempts = 4;
    private const int MaxRedirects = 5;

    /// <summary>Clients change to new documents after this time, so that each document's history stays short.</summary>
    private static readonly TimeSpan KeyLifetime = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(8);
    private static readonly TimeSpan DelayAfterFailure = TimeSpan.FromMilliseconds(60);
    private static readonly int[] StalenessBounds = [0, 50, 200, 1_000];

    private readonly Random _random = new(seed);
    private readonly Random _sending = new(unchecked(seed + 1_000_003)); // separate, so that retries do not change the next operations
    private readonly Dictionary<string, (string? Value, Position? Version)> _known = [];
    private Position? _highest;
    private int _number;

    public ConcurrentQueue<Operation> Operations { get; } = [];

    public async Task Run(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var done = await RunOperation();
            Operations.Enqueue(done);
            Learn(done);
            await Task.WhenAny(Task.Delay(done.Outcome == OperationOutcome.Never ? DelayAfterFailure : Delay, stop));
        }
    }

    private Task<Operation> RunOperation()
    {
        _number++;
        var key = $"k{(int)(clock() / KeyLifetime)}-{_random.Next(keysAtOnce)}";
        var operation = new Operation { Client = name, Key = key, Kind = OperationKind.Put, Sent = clock(), Ended = clock() };
        var put = operation with { Value = $"{name}-{_number}" };
        var delete = operation with { Kind = OperationKind.Delete };
        var read = operation with { Kind = OperationKind.Read };
        var bound = StalenessBounds[_random.Next(StalenessBounds.Length)];
        return _random.Next(100) switch
        {
            < 12 => Send(put, "acks=majority"),
            < 22 => Send(Conditional(put), "acks=majority"),
            < 34 => Send(put, "acks=leader"),
            < 39 => Send(Conditional(put), "acks=all"),
            < 45 => WriteWithIdempotencyKey(put),
            < 48 => Send(delete, "acks=majority"),
            < 52 => Send(Conditional(delete), "acks=majority"),
            < 70 => Send(read with { Level = ReadConsistency.Linearizable }, "consistency=linearizable"),
            < 84 when _highest is { } highest => Send(read with { MinPosition = highest }, $"minPosition={highest}"),
            < 92 => Send(read with { MaxStaleness = TimeSpan.FromMilliseconds(bound) }, $"maxStaleness={bound}"),
            < 95 => Send(read with { Level = ReadConsistency.Leader }, "consistency=leader"),
            _ => Send(read, ""),
        };
    }

    /// <summary>Makes a write conditional on what this client last saw of the document.</summary>
    private Operation Conditional(Operation write) =>
        _known.GetValueOrDefault(write.Key) is { Value: { } value, Version: var version }
            ? write with { IfValue = value, Current = version }
            : write with { IfAbsent = write.Kind == OperationKind.Put };

    private void Learn(Operation done)
    {
        if (done.ToldLost)
        {
            _highest = _highest == done.MinPosition ? null : _highest;
            return;
        }

        if (done.At is { } at && done.Outcome != OperationOutcome.Never && IsNewHighest(at))
        {
            _highest = at;
        }

        if (done.Outcome == OperationOutcome.Done)
        {
            _known[done.Key] = (done.Value, done.Writes ? done.At : done.Version);
        }
        else if (done.Outcome == OperationOutcome.Declined)
        {
            _known.Remove(done.Key);
        }
    }

    private bool IsNewHighest(Position at) => _highest is not { } highest || at.Index > highest.Index || at.Term > highest.Term;

    private async Task<Operation> WriteWithIdempotencyKey(Operation write)
    {
        var first = write.Sent;
        var result = await Send(write, "acks=majority", idempotencyKey: write.Value);
        for (var attempts = 1; result.Outcome == OperationOutcome.Unknown && attempts < MaxAttempts; attempts++)
        {
            var retry = await Send(write with { Sent = clock() }, "acks=majority", idempotencyKey: write.Value);
            result = retry.Outcome == OperationOutcome.Never ? result with { Ended = retry.Ended } : retry;
        }

        // After several attempts, it is unclear which one took effect. So a write with an unknown outcome has no position to look up.
        return result with { Sent = first, At = result.Outcome == OperationOutcome.Unknown ? null : result.At };
    }

    /// <param name="operation">A write that has <see cref="Operation.Current"/> replaces only that version.</param>
    private async Task<Operation> Send(Operation operation, string query, string? idempotencyKey = null)
    {
        var timeout = operation.Writes ? ChooseWriteTimeout() : 1_500;
        var uri = new Uri(nodes[_sending.Next(nodes.Count)], $"v1/{collection}/{operation.Key}?timeout={timeout}&{query}".TrimEnd('&'));
        var sent = operation with { Current = null };
        try
        {
            for (var redirects = 0; redirects < MaxRedirects; redirects++)
            {
                using var request = CreateRequest(operation, idempotencyKey);
                request.RequestUri = uri;
                sent = sent with { Sent = operation.Writes ? sent.Sent : clock() };
                using var response = await http.SendAsync(request);
                if (response.StatusCode != HttpStatusCode.TemporaryRedirect)
                {
                    var parsed = await (operation.Writes ? ResponseParser.OfWrite(sent, response) : ResponseParser.OfRead(sent, response));
                    return parsed with { Ended = clock() };
                }

                uri = new Uri(uri, response.Headers.Location!);
            }
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or IOException)
        {
            var wasSent = error.InnerException is not SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            return sent with { Outcome = operation.Writes && wasSent ? OperationOutcome.Unknown : OperationOutcome.Never, Ended = clock() };
        }

        return sent with { Outcome = OperationOutcome.Never, Ended = clock() }; // a redirected request has no effect
    }

    private int ChooseWriteTimeout() => _sending.Next(2) == 0 ? 500 : 2_000;

    private HttpRequestMessage CreateRequest(Operation operation, string? idempotencyKey)
    {
        // Give deletes an empty body. HttpClient automatically repeats requests without a body when a connection breaks. If the repeated
        // request then finds no server, the write seems not to have been sent, although the first attempt took effect.
        var request = operation.Kind switch
        {
            OperationKind.Put => new HttpRequestMessage
            {
                Method = HttpMethod.Put,
                Content = new StringContent(ResponseParser.Document(operation.Value), Encoding.UTF8, "application/json"),
            },
            OperationKind.Delete => new HttpRequestMessage { Method = HttpMethod.Delete, Content = new ByteArrayContent([]) },
            _ => new HttpRequestMessage(),
        };
        if (operation.Current is { } expected)
        {
            request.Headers.IfMatch.Add(new EntityTagHeaderValue($"\"{expected}\""));
        }

        if (operation.IfAbsent)
        {
            request.Headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        }

        if (idempotencyKey is not null)
        {
            request.Headers.Add("Idempotency-Key", $"\"{collection}-{idempotencyKey}\"");
        }

        return request;
    }
}
