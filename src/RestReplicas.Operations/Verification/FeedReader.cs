using RestReplicas.Client.Json;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>A committed change from the change feed.</summary>
/// <param name="IsNew">Whether it created the document.</param>
/// <param name="Value">The document's new value; null if it was deleted.</param>
internal sealed record Change(Position At, string Key, bool IsNew, string? Value);

/// <summary>Reads the changes while clients write, each page from another node: positions must be valid on all nodes.</summary>
internal sealed class FeedReader(IReadOnlyList<Uri> nodes, string collection, HttpClient http)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private string _next = "now";
    private int _requests;
    private int _goneResponses;

    /// <summary>The changes, in the order in which they were received.</summary>
    public List<Change> Changes { get; } = [];

    /// <summary>The violations of the feed's own guarantees.</summary>
    public List<string> Faults { get; } = [];

    /// <summary>
    /// False if all nodes trimmed changes before they were read (<c>Storage:LogWindowBytes</c>). Then no change is checked.
    /// </summary>
    public bool IsWhole => _goneResponses < nodes.Count;

    /// <summary>Gets the current position. The feed then contains everything that is written later.</summary>
    public Task Begin() => ReadUntil(() => _next != "now", Limit, "returns the start position of the change feed");

    /// <summary>Reads changes until it is cancelled.</summary>
    public Task Follow(CancellationToken stop) => ReadUntil(() => stop.IsCancellationRequested, TimeSpan.MaxValue, "");

    /// <summary>Reads all changes up to a position. Do not call it while <see cref="Follow"/> runs.</summary>
    /// <exception cref="TimeoutException">No node returns the changes in time.</exception>
    public Task ReadThrough(Position end) =>
        ReadUntil(() => Position.Parse(_next).Index >= end.Index, Limit, $"returns the changes up to {end}");

    private async Task ReadUntil(Func<bool> isDone, TimeSpan limit, string expectation)
    {
        if (!await Polling.Until(ReadAvailable, limit))
        {
            throw new TimeoutException($"no node {expectation} (within {limit.TotalSeconds:0} s).");
        }

        async Task<bool> ReadAvailable()
        {
            while (!isDone() && await ReadPage())
            {
                // There may be another page.
            }

            return isDone() || !IsWhole;
        }
    }

    /// <summary>Requests one page from the next node.</summary>
    /// <returns>Whether the page had changes.</returns>
    private async Task<bool> ReadPage()
    {
        var node = nodes[_requests++ % nodes.Count];
        using var response = await http.GetAsync(new Uri(node, $"v1/{collection}/_changes?since={_next}&include=document"));
        _goneResponses = response.StatusCode == HttpStatusCode.Gone ? _goneResponses + 1 : 0;
        if (response.StatusCode == HttpStatusCode.Conflict)
        {
            Faults.Add($"{node.Authority} says that {_next} is not in its history, but another node returned that position");
        }

        if (response.StatusCode != HttpStatusCode.OK)
        {
            return false; // This node lags behind, or redirects to a leader. Try another one.
        }

        var body = await response.Content.ReadAsByteArrayAsync();
        var page = JsonSerializer.Deserialize(body, WireFormat.Default.ChangePage)!;
        foreach (var committed in page.Events)
        {
            var at = Position.Parse(committed.Position);
            if (Changes is [.., var last] && last.At.Index >= at.Index)
            {
                Faults.Add($"{node.Authority} returns the change at {at} after the one at {last.At}: repeated, or out of order");
            }

            foreach (var change in committed.Changes)
            {
                var value = change.Document is { } range ? ValueOf(Encoding.UTF8.GetString(range.Of(body))) : null;
                Changes.Add(new Change(at, change.Id, IsNew: change.Kind == "created", value));
            }
        }

        _next = page.Next;
        return page.Events.Count > 0;
    }

    private static string ValueOf(string document) => ResponseParser.Value(document) ?? document;
}
