using RestReplicas.Client;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;
using Request = RestReplicas.Client.Sending.Request;

namespace RestReplicas.Operations.Verification;

/// <summary>Runs clients against an existing cluster for a while, then checks what they recorded, and prints the report.</summary>
/// <param name="length">How long clients send requests.</param>
/// <param name="keys">The number of documents in use at a time.</param>
internal sealed class VerifyRun(
    IReadOnlyList<Uri> urls, TimeSpan length, int seed, int concurrency, int keys, ClusterCredentials credentials)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(2);

    private readonly string _collection = $"restreplicas-verify-{DateTime.UtcNow:yyyyMMdd-HHmmss}-{Random.Shared.Next(0x10000):x4}";

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <param name="interrupted">Ends the load early.</param>
    public async Task<int> Run(CancellationToken interrupted)
    {
        var nodes = await FindNodes();
        var names = string.Join(", ", nodes.Select(n => n.Name));
        Say($"Verifying {names}: {concurrency} clients for {length.TotalSeconds} s, seed {seed}, collection {_collection}.");
        using var http = credentials.CreateClient(RequestTimeout);
        var clients = Enumerable.Range(1, concurrency).Select(number => CreateClient(number, http)).ToList();
        var feed = new FeedReader(urls, _collection, http);
        await feed.Begin();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        var following = feed.Follow(stop.Token);
        var sending = clients.Select(c => Task.Run(() => c.Run(stop.Token), CancellationToken.None));
        var running = Task.WhenAll(sending.Append(following));
        stop.CancelAfter(length);
        while (await Task.WhenAny(running, Task.Delay(ReportEvery, CancellationToken.None)) != running)
        {
            Report(clients);
        }

        Say("The clients have stopped; checking what they saw.");
        IReadOnlyList<Operation> history = [.. clients.SelectMany(c => c.Operations).OrderBy(o => o.Sent)];
        CheckResult? result = null;
        var incomplete = "no write was acknowledged";
        try
        {
            if (history.Any(o => o.Acknowledged))
            {
                result = await new OperationChecker(nodes, _collection, feed, () => _clock.Elapsed).Judge(history);
            }
        }
        catch (Exception error)
            when (error is TimeoutException or HttpRequestException or ReplicaStoreException or OperationCanceledException or IOException)
        {
            incomplete = error.Message;
        }

        var report = new VerificationReport(result?.History ?? history, result, incomplete, nodes);
        foreach (var line in report.Lines())
        {
            Say(line);
        }

        await DeleteDocuments();
        return report.Passed ? 0 : 1;
    }

    /// <summary>Checks, before anything is written, that the addresses belong to different nodes of one cluster.</summary>
    private async Task<IReadOnlyList<Target>> FindNodes()
    {
        var found = new List<(Target Target, string Cluster, string Address)>();
        foreach (var url in urls)
        {
            var address = url.AbsoluteUri.TrimEnd('/');
            var (name, cluster) = await credentials.Identify(url, RequestTimeout, CancellationToken.None)
                ?? throw new UserErrorException(
                    $"{address} does not identify itself: it is not a node's address, or the key needs the scope 'monitor'.");
            if (cluster is null)
            {
                throw new UserErrorException(
                    $"{name} at {address} belongs to no cluster yet: to create one, all voters must run at the same time.");
            }

            if (found.Find(f => f.Cluster != cluster) is { Target: not null } other)
            {
                throw new UserErrorException(
                    $"{other.Address} and {address} are nodes of different clusters ({other.Cluster} and {cluster}).");
            }

            if (found.Find(f => f.Target.Name == name) is { Target: not null } first)
            {
                throw new UserErrorException($"{first.Address} and {address} are the same node, {name}: name every node once.");
            }

            found.Add((new(name, credentials.CreateClient(RequestTimeout, url)), cluster, address));
        }

        return [.. found.Select(f => f.Target)];
    }

    private RecordingClient CreateClient(int number, HttpClient http) =>
        new($"c{number}", unchecked((seed * concurrency) + number), urls, _collection, keys, http, () => _clock.Elapsed);

    private void Report(List<RecordingClient> clients)
    {
        var seen = clients.SelectMany(c => c.Operations).ToList();
        var acknowledged = seen.Count(o => o.Acknowledged);
        var inDoubt = seen.Count(o => o is { Writes: true, Outcome: OperationOutcome.Unknown, Accepted: false });
        var withoutEffect = seen.Count(o => o.Outcome == OperationOutcome.Never);
        Say($"{_clock.Elapsed.TotalSeconds,4:F0} s: {seen.Count} operations, {acknowledged} writes acknowledged, "
            + $"{inDoubt} in doubt, {withoutEffect} without effect or answer");
    }

    /// <summary>Deletes the documents that the clients wrote. If that fails, the user is told which collection to delete.</summary>
    private async Task DeleteDocuments()
    {
        using var timeout = new CancellationTokenSource(CleanupTimeout);
        try
        {
            using var store = await credentials.Open(urls[0], timeout.Token);
            var request = new Request(HttpMethod.Delete, $"/v1/{_collection}") { Query = "all=true", IdempotencyKey = _collection };
            await store.Send(request, timeout.Token);
        }
        catch (Exception error) when (error is ReplicaStoreException or UserErrorException or OperationCanceledException)
        {
            Say($"Not all documents could be removed: delete the collection {_collection} yourself.");
        }
    }

    private static void Say(string line) => Console.WriteLine(Printable.Lines(line));
}
