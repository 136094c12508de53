using System.Collections.Immutable;
using RestReplicas.Peers;

namespace RestReplicas.Replication.Status;

/// <summary>
/// Problems that an operator should fix, with one message per topic. Each new message is logged, and <c>GET /cluster</c> shows it until the
/// problem ends. Can be used from any thread.
/// </summary>
public sealed class NodeWarnings(ILogger log)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, Finding> _remarks = [];
    private volatile ImmutableSortedDictionary<string, string> _current = ImmutableSortedDictionary<string, string>.Empty;
    private volatile IReadOnlyList<string> _sentences = [];

    /// <summary>Called after every change, on the thread that made it.</summary>
    public Action? Changed { get; set; }

    /// <summary>The current messages. The list is the same object until something changes.</summary>
    public IReadOnlyList<string> Messages => _sentences;

    /// <summary>The topics that have a message now.</summary>
    public IEnumerable<string> Topics => _current.Keys;

    /// <summary>The warnings, and then the remarks.</summary>
    public IEnumerable<Finding> Findings => _current
        .Select(warning => new Finding(warning.Key, CheckStates.Warning, warning.Value))
        .Concat(_remarks.Values.OrderBy(remark => remark.Topic, StringComparer.Ordinal));

    /// <summary>
    /// Sets a finding in any state. Only warnings are logged and are among the <see cref="Messages"/>, at which released tools fail.
    /// </summary>
    public void Report(string topic, string state, string? sentence)
    {
        Set(topic, state == CheckStates.Warning ? sentence : null);
        if (state == CheckStates.Warning || sentence is null)
        {
            _remarks.TryRemove(topic, out _);
        }
        else
        {
            _remarks[topic] = new Finding(topic, state, sentence);
        }
    }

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
