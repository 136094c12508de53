using System.Collections.Immutable;

namespace RestReplicas.Replication.Status;

/// <summary>
/// The findings of this node, one for each topic. <c>GET /cluster</c> shows each until it ends. Warnings are logged when they begin, change
/// and end. Can be used from any thread.
/// </summary>
public sealed class NodeWarnings(ILogger log)
{
    private readonly Lock _lock = new();
    private volatile ImmutableSortedDictionary<string, Finding> _current = ImmutableSortedDictionary<string, Finding>.Empty;
    private volatile IReadOnlyList<string> _messages = [];

    /// <summary>Raised after every change of a warning, on the thread that made it.</summary>
    internal event Action? Changed;

    /// <summary>The texts of the warnings, at which released tools fail. The list is the same object until a warning changes.</summary>
    public IReadOnlyList<string> Messages => _messages;

    /// <summary>The topics that have a warning now.</summary>
    public IEnumerable<string> WarnedTopics => _current.Values.Where(IsWarning).Select(warning => warning.Topic);

    /// <summary>The warnings, and then the other findings.</summary>
    public IEnumerable<Finding> Findings => _current.Values.OrderByDescending(IsWarning);

    /// <param name="diagnostic">Replaces the topic's finding. Null ends it.</param>
    public void Set(Topic topic, Diagnostic? diagnostic)
    {
        var before = _current.GetValueOrDefault(topic.Name);
        var finding = diagnostic?.Under(topic);
        if ((before?.State, before?.Detail) == (finding?.State, finding?.Detail))
        {
            return;
        }

        var concernsWarning = IsWarning(before) || IsWarning(finding);
        lock (_lock)
        {
            _current = finding is null ? _current.Remove(topic.Name) : _current.SetItem(topic.Name, finding);
            if (concernsWarning)
            {
                _messages = [.. _current.Values.Where(IsWarning).Select(warning => warning.Detail)];
            }
        }

        if (concernsWarning)
        {
            Log(topic, finding);
            Changed?.Invoke();
        }
    }

    private static bool IsWarning(Finding? finding) => finding?.State == CheckStates.Warning;

    private void Log(Topic topic, Finding? finding)
    {
        if (IsWarning(finding))
        {
            log.Warned(topic.Name, finding!.Detail);
        }
        else
        {
            log.WarningEnded(topic.Name);
        }
    }
}
