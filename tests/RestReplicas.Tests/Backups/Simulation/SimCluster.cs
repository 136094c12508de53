using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>
/// A cluster that is only its history. Entries are compared by reference, so no two histories can be mistaken for each other.
/// </summary>
internal sealed class SimCluster
{
    private static readonly byte[] Document = [1];
    private static readonly byte[] DeletionOfAll = [2];
    private static readonly byte[] ConstraintToggle = [3];

    private readonly SimLocation _location;
    private Entry[] _entries;
    private Term _term;

    /// <param name="restored">The history that it continues; empty for a new cluster.</param>
    public SimCluster(SimLocation location, Random random, IReadOnlyList<Entry> restored)
    {
        _location = location;
        _entries = [.. restored];
        Count = restored.Count;
        RestoredAt = restored.Count;
        Id = new(new Guid(random.GetItems<byte>([.. Enumerable.Range(0, 256).Select(value => (byte)value)], 16)));
        Created = location.Now;
        Acknowledged.AddRange(restored.Select(_ => DateTime.MinValue));
        _term = restored.Count == 0 ? default : new(restored[^1].Term.Value + ArchivedCluster.TermJump + random.Next());
        Trimmed = Math.Max(0, Count - 5);
    }

    public ClusterId Id { get; }

    /// <summary>The true time.</summary>
    public DateTime Created { get; }

    /// <summary>The true time of its last start.</summary>
    public DateTime Started { get; private set; }

    /// <summary>The true times of its backups, including removed ones.</summary>
    public List<DateTime> BackupTimes { get; } = [];

    public int Count { get; private set; }

    public ArraySegment<Entry> History => new(_entries, 0, Count);

    /// <summary>The number of entries that it shares with its parent.</summary>
    public int RestoredAt { get; }

    /// <summary>The histories that ended when its disks were put back.</summary>
    public List<ArraySegment<Entry>> Undone { get; } = [];

    /// <summary>The true time at which its disks were last put back.</summary>
    public DateTime? RolledBack { get; private set; }

    /// <summary>The true time of each entry.</summary>
    public List<DateTime> Acknowledged { get; } = [];

    /// <summary>The last index that the nodes' logs do not have.</summary>
    public long Trimmed { get; set; }

    public BackupOptions Options { get; set; } = new() { To = "location" };

    /// <summary>By how much the clocks of its machines are ahead.</summary>
    public TimeSpan Ahead { get; set; }

    public string? Origin { get; set; }

    /// <summary>Whether it runs release a5aa2d1, whose files <see cref="EarlierRelease"/> writes.</summary>
    public bool IsEarlierRelease { get; set; }

    /// <summary>The key in the file of each node.</summary>
    public BackupKey[] Keys { get; set; } = [BackupKey.None];

    /// <summary>The running nodes; none while the cluster is stopped.</summary>
    public List<SimNode> Nodes { get; } = [];

    public int Leader { get; set; }

    public bool Runs => Nodes.Count > 0;

    public DateTime Clock => _location.Now + Ahead;

    public static BackupContent Describe(SimContent backup)
    {
        var entries = backup.Entries;
        var runs = entries.DistinctBy(entry => entry.Term).Select(entry => (entry.Index, entry.Term));
        var hasDocuments = Enumerable.Reverse(entries).TakeWhile(entry => !Is(entry, DeletionOfAll)).Any(entry => Is(entry, Document));
        return new(backup.Owner.Id, new(runs, entries.Count), Times.Of(entries[^1].Timestamp), hasDocuments)
        {
            HasConstraints = int.IsOddInteger(entries.Count(entry => Is(entry, ConstraintToggle))),
        };

        static bool Is(Entry entry, byte[] command) => entry.Payload.Span.SequenceEqual(command);
    }

    public void Start()
    {
        Started = _location.Now;
        Nodes.Clear();
        Nodes.AddRange(Keys.Select((_, number) => new SimNode(this, number, _location)));
        Elect(Leader);
    }

    public void Elect(int leader)
    {
        Leader = leader;
        _term = _term.Next;
        Append([]);
    }

    public void Write(int documents = 1)
    {
        for (var i = 0; i < documents; i++)
        {
            Execute(Document);
        }
    }

    public void DeleteAllDocuments() => Execute(DeletionOfAll);

    /// <summary>Creates the cluster's only constraint, or deletes it if it exists.</summary>
    public void ToggleConstraint() => Execute(ConstraintToggle);

    public SimDisk CopyDisk() => new(this, History, _location.Now);

    /// <summary>Puts all machines back to a snapshot, and starts them.</summary>
    /// <param name="keepsTerm">Whether the cluster goes on in the snapshot's term, so that both histories have the same positions.</param>
    public void RollBack(SimDisk snapshot, bool keepsTerm)
    {
        Undone.Add(History);
        _location.Now += TimeSpan.FromMinutes(1);
        RolledBack = _location.Now;
        _entries = [.. snapshot.History];
        Count = _entries.Length;
        Acknowledged.RemoveRange(Count, Acknowledged.Count - Count);
        Trimmed = Math.Min(Trimmed, Math.Max(0, Count - 5));
        _term = keepsTerm ? new(History[^1].Term.Value - 1) : History[^1].Term;
        Start();
    }

    /// <summary>Stops the nodes as SIGTERM does.</summary>
    public async Task Stop()
    {
        foreach (var node in Nodes.Where(_ => !IsEarlierRelease))
        {
            await node.Archiver.Poll(isLast: true, CancellationToken.None);
        }

        Kill();
    }

    public void Kill() => Nodes.Clear();

    public async Task Poll()
    {
        if (Runs && IsEarlierRelease)
        {
            EarlierRelease.Poll(this, _location);
            return;
        }

        foreach (var node in Nodes)
        {
            await node.Schedule.Poll(CancellationToken.None);
            await node.Archiver.Poll(isLast: false, CancellationToken.None);
        }
    }

    public override string ToString() => Id.ToString()[..6];

    private void Execute(byte[] command)
    {
        _location.Now += TimeSpan.FromMilliseconds(10);
        Append(command);
    }

    private void Append(byte[] payload)
    {
        if (Count == _entries.Length)
        {
            Array.Resize(ref _entries, Math.Max(16, Count * 2)); // files keep the old array, whose entries never change
        }

        // While the clocks are behind, time passes from the last entry on, and differently in each history.
        var earliest = Count == 0 ? 0 : _entries[Count - 1].Timestamp + 1 + Undone.Count;
        var timestamp = Math.Max(new DateTimeOffset(Clock).ToUnixTimeMilliseconds(), earliest);
        var kind = payload.Length == 0 ? EntryKind.Noop : EntryKind.Command;
        _entries[Count] = new(new(_term, Count + 1), kind, timestamp, payload, Checksum: 0);
        Acknowledged.Add(_location.Now);
        Count++;
    }
}
