using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Telemetry;

/// <summary>
/// The latest events of this node, for operators who ask later what happened. They are kept in <c>events/</c> in the data directory, with a
/// file for each name, so that many events of one name do not displace those of another. Nothing depends on them: a damaged file or a full
/// disk is only logged. Can be used from any thread.
/// </summary>
public sealed partial class EventJournal : IDisposable
{
    /// <summary>The cluster as this node sees it, with all members, like the unnamed events of <c>GET /cluster/events</c>.</summary>
    public const string Status = "status";

    /// <summary>On the leader: <c>silent</c> names the nodes that do not answer.</summary>
    public const string Followers = "followers";

    /// <summary><c>state</c> is <c>started</c> or <c>stopping</c>. After a crash, <c>started</c> follows <c>started</c>.</summary>
    public const string Process = "process";

    /// <summary>Administrative requests and refused requests, with the names of their keys, and changes of keys.</summary>
    public const string Access = "access";

    /// <summary>A leader transfers leadership without being asked: the successor (<c>to</c>), and the reason (<c>why</c>).</summary>
    public const string Transfer = "transfer";

    public static readonly IReadOnlyList<string> Names = [Status, Followers, Process, Access, Transfer];

    private readonly Lock _lock = new();
    private readonly Dictionary<string, EventFile> _files;
    private readonly string _node;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private long _last;

    public EventJournal(DataDirectory directory, NodeOptions node, TimeProvider time, ILogger<EventJournal> log)
    {
        _node = node.Name;
        _time = time;
        _log = log;
        _files = Names.ToDictionary(name => name, name => new EventFile(Path.Combine(directory.Root, "events", $"{name}.jsonl"), Report));
    }

    /// <summary>The number of the latest event; 0 if there was none since the start.</summary>
    public long Last => Volatile.Read(ref _last);

    /// <summary>Adds an event. Returns immediately, whatever the disk does.</summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="members">An object whose members follow <c>at</c>, <c>node</c> and <c>event</c> in the event.</param>
    public void Add(string name, object members)
    {
        var json = JsonSerializer.SerializeToNode(members)!.AsObject();
        lock (_lock)
        {
            var now = _time.GetUtcNow();
            json.Insert(0, "at", Rfc3339.Of(now.ToUnixTimeMilliseconds()));
            json.Insert(1, "node", _node);
            json.Insert(2, "event", name);
            _files[name].Add(new(_last + 1, name, now, JsonSerializer.SerializeToUtf8Bytes(json)));
            Volatile.Write(ref _last, _last + 1);
        }
    }

    /// <summary>Returns the latest events, the latest first.</summary>
    /// <param name="name">The name of the events; null for all.</param>
    /// <param name="limit">The maximum number of events of each name.</param>
    public IReadOnlyList<RecordedEvent> Latest(string? name, int limit) =>
    [
        .. _files
            .Where(file => name is null || file.Key == name)
            .SelectMany(file => file.Value.Latest(limit))
            .OrderByDescending(e => e.At)
            .ThenByDescending(e => e.Number),
    ];

    /// <summary>Returns the events after the one with this number, in order.</summary>
    public IReadOnlyList<RecordedEvent> After(long number)
    {
        if (number == Last)
        {
            return [];
        }

        var all = _files.Values.SelectMany(file => file.Latest(EventFile.MaxEvents));
        return [.. all.Where(e => e.Number > number).OrderBy(e => e.Number)];
    }

    /// <summary>How long a stopping node waits for its disk, which may hang.</summary>
    internal TimeSpan CloseTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public void Dispose() => Task.WaitAll([.. _files.Values.Select(file => file.WhenSaved())], CloseTimeout);

    private void Report(string path, Exception cause) => LogFailed(_log, path, cause.Message);

    [LoggerMessage(LogLevel.Warning, "The history of events in '{Path}' cannot be used: {Cause} The node does not depend on it")]
    private static partial void LogFailed(ILogger log, string path, string cause);
}
