using System.Collections.Immutable;

namespace RestReplicas.Replication.Status;

/// <summary>
/// Problems that an operator should fix, with one message per topic. Each new message is logged, and <c>GET /cluster</c> shows it until the
/// problem ends. Can be used from any thread.
/// </summary>
public sealed class NodeWarnings(ILogger log)
{
    private readonly Lock _lock = new();
    private volatile ImmutableSortedDictionary<string, string> _current = ImmutableSortedDictionary<string, string>.Empty;
    private volatile IReadOnlyList<string> _sentences = [];

    /// <summary>Called after every change, on the thread that made it.</summary>
    public Action? Changed { get; set; }

    /// <summary>The current messages. The list is the same object until something changes.</summary>
    public IReadOnlyList<string> Messages => _sentences;

    /// <summary>The topics that have a message now.</summary>
    public IEnumerable<string> Topics => _current.Keys;

    /// <param name="topic">A new message replaces the previous one of its topic. Topics are labels of a metric, so rename none.</param>
    /// <param name="sentence">The problem, and the setting or command that fixes it. Null: there is no problem.</param>
    public void Set(string topic, string? sentence)
    {
        if (_current.GetValueOrDefault(topic) == sentence)
        {
            return;
        }

        lock (_lock)
        {
            _current = sentence is null ? _current.Remove(topic) : _current.SetItem(topic, sentence);
            _sentences = [.. _current.Values];
        }

        if (sentence is not null)
        {
            log.Warned(sentence);
        }

        Changed?.Invoke();
    }
}
