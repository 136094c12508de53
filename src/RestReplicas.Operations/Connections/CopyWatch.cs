using System.Net.Http.Json;
using RestReplicas.Api.Cluster;
using RestReplicas.Backups.Restore;

namespace RestReplicas.Operations.Connections;

/// <summary>Waits for a response while a node copies its database. Shows the progress, and waits as long as the copy advances.</summary>
/// <param name="http">A client without a time limit.</param>
/// <param name="purpose">One of <see cref="RestReplicas.Common.CopyPurposes"/>.</param>
internal sealed class CopyWatch(HttpClient http, Uri node, string purpose)
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    private volatile string _progress = "";

    /// <summary>How long to wait without progress.</summary>
    public TimeSpan StallLimit { get; init; } = TimeSpan.FromHours(1);

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <exception cref="OperationCanceledException">The user has stopped the command, or the copy has made no progress.</exception>
    public async Task<T> Run<T>(Func<CancellationToken, Task<T>> request, CancellationToken stop)
    {
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
        stalled.CancelAfter(StallLimit);
        var response = ProgressLine.Show(() => Printable.Of($"{_progress} Waiting".TrimStart()), request(stalled.Token));
        while (await Task.WhenAny(response, Task.Delay(Interval, CancellationToken.None)) != response)
        {
            if (await ReadProgress(stalled.Token) is { } progress && progress != _progress)
            {
                _progress = progress;
                stalled.CancelAfter(StallLimit);
            }
        }

        return await response;
    }

    /// <summary>Reads the progress of all nodes, because a balancer may have chosen any node. Returns null if there is no status.</summary>
    private async Task<string?> ReadProgress(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(StatusTimeout);
        try
        {
            var state = await http.GetFromJsonAsync<ClusterBody>(new Uri(node, "cluster"), limit.Token);
            return state?.Nodes is null ? null : string.Join(' ', state.DescribeCopies(purpose));
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            return null;
        }
    }
}
