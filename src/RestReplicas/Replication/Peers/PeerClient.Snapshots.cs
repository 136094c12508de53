using System.Net.Http.Headers;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

// Snapshots use connections of their own, so that large responses do not delay heartbeats.
public sealed partial class PeerClient
{
    private const int ChunkBytes = 128 * 1024;

    /// <summary>
    /// Appends the rest of a snapshot. Bytes that <paramref name="into"/> already has are not requested again, even after a connection
    /// failure. Throws if several attempts in a row return no data.
    /// </summary>
    /// <param name="received">Called after every chunk with the number of bytes that are present.</param>
    internal async Task FetchSnapshot(
        NodeName from, Snapshot snapshot, Stream into, Action<long> received, CancellationToken cancellationToken)
    {
        if (_peers.GetValueOrDefault(from) is not { Url: { } url } link)
        {
            throw new HttpRequestException($"the address of {from} is not known");
        }

        var before = -1L;
        while (into.Length < snapshot.Bytes && into.Length > before)
        {
            before = into.Length;
            try
            {
                await link.Snapshots.ExecuteAsync(
                    async attempt => await Receive(new Uri(url, PeerRoutes.Snapshot(snapshot.Id)), snapshot.Bytes, into, received, attempt),
                    cancellationToken);
            }
            catch (Exception e) when (PeerLink.ShouldRetry(e) && into.Length > before)
            {
                // A slow download continues as long as it makes progress.
            }
        }
    }

    /// <summary>Fetches a committed entry from the first peer that has it intact. Null if no peer that responds has it.</summary>
    internal async Task<Entry?> FetchEntry(Position position)
    {
        foreach (var link in _peers.Values.Where(link => link.Url is not null))
        {
            using var timeout = new CancellationTokenSource(_options.BatchLimit, _time);
            try
            {
                using var request = CreateRequest(HttpMethod.Get, new Uri(link.Url!, PeerRoutes.Entry(position)));
                using var response = await _snapshots.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
                if (response.StatusCode == HttpStatusCode.OK)
                {
                    await response.Content.LoadIntoBufferAsync(_options.MessageBytes, timeout.Token);
                    var entry = WireFormat.DecodeEntry(await response.Content.ReadAsByteArrayAsync(timeout.Token));
                    if (entry.Position == position)
                    {
                        return entry;
                    }
                }
            }
            catch (Exception e) when (e is HttpRequestException or IOException or WireFormatException or OperationCanceledException)
            {
                // Another peer may have it.
            }
        }

        return null;
    }

    private async Task Receive(Uri url, long bytes, Stream into, Action<long> received, CancellationToken cancellation)
    {
        using var stall = new CancellationTokenSource(_options.BatchLimit, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellation);
        try
        {
            using var request = CreateRequest(HttpMethod.Get, url);
            request.Headers.Range = into.Length == 0 ? null : new RangeHeaderValue(from: into.Length, to: null);
            using var response = await _snapshots.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            CheckRange(response, bytes, into);
            await using var body = await response.Content.ReadAsStreamAsync(either.Token);
            var chunk = new byte[ChunkBytes];
            while (into.Length < bytes)
            {
                var read = await body.ReadAsync(chunk, either.Token);
                if (read == 0)
                {
                    break;
                }

                stall.CancelAfter(_options.BatchLimit);
                await into.WriteAsync(chunk.AsMemory(0, read), either.Token);
                received(into.Length);
            }
        }
        catch (OperationCanceledException) when (stall.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"no data within {_options.BatchLimit.TotalMilliseconds:0} ms");
        }
    }

    /// <summary>Throws unless the response contains exactly the missing bytes.</summary>
    private static void CheckRange(HttpResponseMessage response, long bytes, Stream into)
    {
        if (response.StatusCode == HttpStatusCode.OK)
        {
            into.SetLength(0);
        }
        else if (response.StatusCode != HttpStatusCode.PartialContent)
        {
            throw new HttpRequestException($"the response is {(int)response.StatusCode}", null, response.StatusCode);
        }

        var range = response.Content.Headers.ContentRange ?? new ContentRangeHeaderValue(0, bytes - 1, bytes);
        var length = response.Content.Headers.ContentLength;
        if (range.From != into.Length || range.Length != bytes || length != bytes - into.Length)
        {
            throw new InvalidDataException($"{length} bytes from {range.From} of {range.Length} are not what is missing");
        }
    }
}
