using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>
/// Chooses the restore points and stores them (PROTOCOL.md, History). The choice depends only on the log, so all nodes have the same
/// ones. Lasting restore points are in the table <c>moments</c>. Of the others, in <c>brief_moments</c>, only the newest are kept, and
/// backups have none. From <see cref="ClusterLevel.AllVersions"/> on, there is only a lasting one for each interval. The other choices
/// serve level 8, during the upgrade from 1.0.2776, and the replay of earlier logs.
/// </summary>
/// <param name="maxBrief">The number of brief restore points that are kept.</param>
internal sealed class RestorePointTable(SqliteConnection connection, long maxBrief)
{
    /// <summary>The milliseconds between regular restore points.</summary>
    public const long Interval = 10_000;

    /// <summary>
    /// Below <see cref="ClusterLevel.ExactUndo"/>, a change of many documents has a restore point of its own only if the last one is this
    /// old.
    /// </summary>
    private const long ShortInterval = 1_000;

    /// <summary>The cluster is quiet while clients make at most this many entries in an interval.</summary>
    private const int QuietEntries = 100;

    /// <summary>The number of rows that one step of trimming removes.</summary>
    private const int StepRows = 200;

    private bool _isExact;
    private bool _hasAllVersions;

    /// <summary>Whether the next entry is the first one from which all versions are stored.</summary>
    private bool _beginsAllVersions;
    private long _lastTime;
    private long _briefOrdinal;
    private Activity _activity;
    private Activity _savedActivity;
    private SqliteStatement? _addLasting;
    private SqliteStatement? _addBrief;
    private SqliteStatement? _saveActivity;

    /// <summary>The index of the entry after the last restore point; 0 if there is none.</summary>
    public long LastIndex { get; private set; }

    /// <summary>The index of the entry after the last lasting restore point; 0 if there is none.</summary>
    public long LastLastingIndex { get; private set; }

    /// <summary>Returns the index from which every state is stored whole; null below <see cref="ClusterLevel.AllVersions"/>.</summary>
    public static long? ReadCompleteFrom(SqliteConnection connection) =>
        FileFormat.Of(connection).HasAllVersions ? connection.QuerySingleOrDefault<long?>("SELECT idx FROM all_versions") : null;

    /// <summary>Loads the values from the file, also after a rollback.</summary>
    public void Load(FileFormat format)
    {
        _isExact = format.HasExactUndo;
        _hasAllVersions = format.HasAllVersions;
        _beginsAllVersions = _hasAllVersions && ReadCompleteFrom(connection) is null;
        var lasting = format.HasHistory
            ? connection.QueryFirstOrDefault<(long Index, long Time)>("SELECT idx, timestamp FROM moments ORDER BY idx DESC LIMIT 1")
            : default;
        var brief = _isExact
            ? connection.QueryFirstOrDefault<(long Index, long Ordinal)>("SELECT idx, ordinal FROM brief_moments ORDER BY idx DESC LIMIT 1")
            : default;
        var (previous, current) = _isExact ? connection.QuerySingle<(int, int)>("SELECT previous, current FROM activity") : default;
        LastLastingIndex = lasting.Index;
        LastIndex = Math.Max(lasting.Index, brief.Index);
        _lastTime = lasting.Time;
        _briefOrdinal = brief.Ordinal;
        _activity = new(previous, current);
        _savedActivity = _activity;
    }

    /// <summary>
    /// Stores the state before an entry as a restore point, if it is one. Returns true if there may be something to trim now.
    /// </summary>
    /// <param name="before">The timestamp of the previous entry.</param>
    /// <param name="command">Null if the entry is not a command.</param>
    public bool Begin(Entry entry, long before, Command? command)
    {
        var intervals = (entry.Timestamp / Interval) - (before / Interval);
        if (_hasAllVersions)
        {
            return Mark(entry, before, isNewInterval: intervals > 0);
        }

        var wasQuiet = _isExact && CountActivity(intervals, command);
        if (LastLastingIndex == 0 || intervals > 0 || ChangesMany(entry, command))
        {
            AddLasting(entry, before);
            return true;
        }

        if (wasQuiet || command?.Kind == CommandKind.Batch)
        {
            _briefOrdinal++;
            _addBrief ??= connection.Prepare("INSERT INTO brief_moments (idx, term, timestamp, ordinal) VALUES (?1, ?2, ?3, ?4)");
            _addBrief.Bind(1, entry.Index).Bind(2, entry.Term.Value).Bind(3, before).Bind(4, _briefOrdinal).Run();
            LastIndex = entry.Index;
            return _briefOrdinal % Math.Min(StepRows, maxBrief) == 0;
        }

        return false;
    }

    /// <summary>Writes the counts of entries, in the transaction that saves the applied position.</summary>
    public void Write()
    {
        if (_activity != _savedActivity)
        {
            _saveActivity ??= connection.Prepare("UPDATE activity SET previous = ?1, current = ?2");
            _saveActivity.Bind(1, _activity.Previous).Bind(2, _activity.Current).Run();
            _savedActivity = _activity;
        }
    }

    /// <summary>
    /// Removes old restore points, but keeps the last lasting one before the time, because a read of that time needs it. Returns the index
    /// of the first restore point that stays, and whether more brief restore points have to be removed.
    /// </summary>
    public (long First, bool HasMore) Trim(long time)
    {
        connection.Execute(
            "DELETE FROM moments WHERE idx < (SELECT idx FROM moments WHERE timestamp < @time ORDER BY timestamp DESC, idx DESC LIMIT 1)",
            new { time });
        var first = connection.QuerySingle<long>("SELECT ifnull(min(idx), 0) FROM moments");
        if (!_isExact)
        {
            return (first, false);
        }

        var removed = connection.Execute(
            """
            DELETE FROM brief_moments
            WHERE idx IN (SELECT idx FROM brief_moments ORDER BY idx LIMIT @StepRows) AND (idx < @first OR ordinal <= @tooOld)
            """,
            new { StepRows, first, tooOld = _briefOrdinal - maxBrief });
        return (first, removed == StepRows);
    }

    private bool Mark(Entry entry, long before, bool isNewInterval)
    {
        if (!isNewInterval && !_beginsAllVersions)
        {
            return false;
        }

        if (_beginsAllVersions)
        {
            connection.Execute("INSERT INTO all_versions VALUES (1, @Index)", new { entry.Index });
            _beginsAllVersions = false;
        }

        AddLasting(entry, before);
        return true;
    }

    private void AddLasting(Entry entry, long before)
    {
        _addLasting ??= connection.Prepare("INSERT INTO moments (idx, term, timestamp) VALUES (?1, ?2, ?3)");
        _addLasting.Bind(1, entry.Index).Bind(2, entry.Term.Value).Bind(3, before).Run();
        LastLastingIndex = entry.Index;
        LastIndex = entry.Index;
        _lastTime = before;
    }

    private bool ChangesMany(Entry entry, Command? command)
    {
        if (_isExact)
        {
            return command?.Kind == CommandKind.BulkChange;
        }

        var changesMany = command?.Changes is [Change.DeleteAll] or [not Change.RemoveHidden, _, ..];
        return changesMany && entry.Timestamp - _lastTime >= ShortInterval;
    }

    /// <summary>Counts an entry if a client made it. Returns whether the cluster was quiet before it.</summary>
    /// <param name="intervals">The number of intervals that have begun since the previous entry.</param>
    private bool CountActivity(long intervals, Command? command)
    {
        if (intervals > 0)
        {
            _activity = new(Previous: intervals == 1 ? _activity.Current : 0, Current: 0);
        }

        var wasQuiet = _activity is { Previous: <= QuietEntries, Current: <= QuietEntries };
        var isOfLeader =
            command?.Changes is [Change.RemoveHidden or ConstraintChange.CheckUniqueIndex or ConstraintChange.RemoveUniqueEntries, ..];
        var isOfClient = !isOfLeader && command?.Changes is not (null or [Change.Check]);
        if (isOfClient && _activity.Current <= QuietEntries)
        {
            _activity = _activity with { Current = _activity.Current + 1 };
        }

        return wasQuiet;
    }

    /// <summary>
    /// The entries that clients made in the previous interval, and so far in the current one. Counting stops when the cluster is no longer
    /// quiet, so that a busy cluster does not write these counts.
    /// </summary>
    private readonly record struct Activity(int Previous, int Current);
}
