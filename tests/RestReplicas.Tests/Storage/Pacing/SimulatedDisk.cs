using System.Buffers.Binary;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

/// <summary>A client that makes one write after the other, as soon as its kind is admitted.</summary>
/// <param name="Pages">The random pages that each write changes.</param>
/// <param name="Milliseconds">The least time from one write to the next.</param>
internal sealed record SimulatedClient(DiskWork Kind, int Pages, int Milliseconds)
{
    public int Writes { get; set; }

    public int DueAt { get; set; }

    public int LongestWait { get; set; }
}

/// <summary>
/// The budget and the books of checkpoints, with a disk that takes a fixed number of operations a second. It counts the operations of a
/// round by itself, from the pages. Time passes in milliseconds.
/// </summary>
internal sealed class SimulatedDisk(int seed, params SimulatedClient[] clients)
{
    public static readonly WalLimits Limits = new(32 << 20, 64 << 20);

    private const int PageSize = 4096;
    private const int FilePages = 200_000;

    /// <summary>A round's syncs.</summary>
    private const int OperationsOfSyncs = 10;

    private readonly Random _random = new(seed);
    private readonly WalFrames _wal = new(PageSize);
    private readonly HashSet<int> _uncopied = [];
    private readonly byte[] _page = new byte[PageSize];
    private RunningCheckpoint? _running;
    private double _done;
    private double _roundEnd;
    private long _roundFrames;
    private int _now;

    public DiskBudget Budget { get; } = new();

    public int OperationsPerSecond { get; set; }

    /// <summary>False lets all clients ignore the budget.</summary>
    public bool Paces { get; init; } = true;

    /// <summary>The duration of each checkpoint's last round.</summary>
    public List<double> LastRoundSeconds { get; } = [];

    public long LongestWal { get; private set; }

    public void Run(int seconds)
    {
        for (var end = _now + (1000 * seconds); _now < end; _now++)
        {
            Copy();
            Budget.Advance(TimeSpan.FromMilliseconds(1), _running?.OutlookAt(_done));
            foreach (var client in clients.Where(client => client.DueAt <= _now))
            {
                client.LongestWait = Math.Max(client.LongestWait, _now - client.DueAt);
                if (!Paces || !Budget.Overdrawn.HasFlag(client.Kind))
                {
                    Write(client);
                }
            }
        }
    }

    private void Write(SimulatedClient client)
    {
        var header = new byte[WalFrames.HeaderBytes];
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(4), FilePages);
        for (var i = 0; i < client.Pages; i++)
        {
            var page = _random.Next(1, FilePages);
            var offset = Math.Max(_wal.Length, 32);
            BinaryPrimitives.WriteInt32BigEndian(header, page);
            _wal.RecordWrite(header, offset);
            _wal.RecordWrite(_page, offset + header.Length);
            _uncopied.Add(page);
        }

        Budget.Charge(client.Kind, _wal.TakeCost());
        LongestWal = Math.Max(LongestWal, _wal.Length);
        client.Writes++;
        client.DueAt = _now + client.Milliseconds;
    }

    private void Copy()
    {
        if (_running is null)
        {
            if (_wal.Length >= Limits.Start)
            {
                _running = new RunningCheckpoint(_wal, Limits, _done);
                BeginRound();
            }

            return;
        }

        _done = Math.Min(_roundEnd, _done + (OperationsPerSecond / 1000.0));
        if (_done < _roundEnd)
        {
            return;
        }

        _running.EndRound(_roundFrames, _done);
        if (_running.IsRestShort(Budget.Pace))
        {
            LastRoundSeconds.Add(TakeOperations() / OperationsPerSecond);
            _wal.Clear();
            _running = null;
        }
        else
        {
            BeginRound();
        }
    }

    private void BeginRound()
    {
        _running!.BeginRound(_done);
        _roundFrames = _wal.Count;
        _roundEnd = _done + TakeOperations();
    }

    private double TakeOperations()
    {
        var runs = _uncopied.Count(page => !_uncopied.Contains(page - 1));
        var operations = OperationsOfSyncs + runs + (_uncopied.Count * PageSize / DiskCost.BytesPerOperation);
        _uncopied.Clear();
        return operations;
    }
}
