using System.Buffers.Binary;
using Microsoft.Extensions.Time.Testing;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

/// <summary>
/// SQLite's WAL on a disk that takes a fixed number of operations a second. It counts a round's operations by itself, from the pages. It
/// owns the clock, because a round advances with it.
/// </summary>
internal sealed class SimulatedDisk(int seed) : IWalCopier
{
    public const int PageSize = 4096;

    private const int FilePages = 200_000;
    private const int WalHeaderBytes = 32;
    private const int OperationsOfSyncs = 10;

    private readonly Random _random = new(seed);
    private readonly byte[] _page = new byte[PageSize];

    /// <summary>The page of each frame.</summary>
    private readonly List<int> _frames = [];
    private int _copiedFrames;
    private int _framesAfterRound;
    private double _operationsAfterRound;

    /// <summary>The operations that the current round still needs, with its syncs; null between rounds.</summary>
    private double? _roundLeft;

    /// <summary>The number of frames that a reader sees; null without a reader. No later frame can be copied.</summary>
    private int? _readerMark;

    public FakeTimeProvider Clock { get; } = new();

    public WalFrames Wal { get; } = new(PageSize);

    public int OperationsPerSecond { get; set; } = 3000;

    public double Operations { get; private set; }

    public bool IsDone => _roundLeft <= 0;

    /// <summary>The duration of each checkpoint's last round, for which the writer has waited.</summary>
    public List<double> LastRoundSeconds { get; } = [];

    public int Begun { get; private set; }

    public int Truncations { get; private set; }

    public long LongestWal { get; private set; }

    public void Pass(TimeSpan time)
    {
        Clock.Advance(time);
        var operations = OperationsPerSecond * time.TotalSeconds;
        Operations = Math.Min(_operationsAfterRound, Operations + operations);
        _roundLeft -= operations;
    }

    /// <summary>Commits changes of random pages.</summary>
    public void Write(int pages)
    {
        if (_copiedFrames == _frames.Count && _roundLeft is null && _readerMark is null)
        {
            _frames.Clear();
            _copiedFrames = 0;
            Wal.RecordWrite(new byte[WalHeaderBytes], offset: 0);
        }

        var header = new byte[WalFrames.HeaderBytes];
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(4), FilePages);
        for (var i = 0; i < pages; i++)
        {
            var offset = WalHeaderBytes + ((long)_frames.Count * (header.Length + PageSize));
            _frames.Add(_random.Next(1, FilePages));
            BinaryPrimitives.WriteInt32BigEndian(header, _frames[^1]);
            Wal.RecordWrite(header, offset);
            Wal.RecordWrite(_page, offset + header.Length);
        }

        LongestWal = Math.Max(LongestWal, Wal.Length);
    }

    public void BeginReading() => _readerMark = _frames.Count;

    public void EndReading() => _readerMark = null;

    public void BeginCheckpoint(long maxWalBytes) => Begun++;

    public void BeginRound(bool isRetry)
    {
        Assert.Null(_roundLeft);
        _framesAfterRound = _readerMark ?? _frames.Count;
        var operations = OperationsUpTo(_framesAfterRound);
        _operationsAfterRound = Operations + operations;
        _roundLeft = operations + OperationsOfSyncs;
    }

    public CheckpointRound EndRound()
    {
        Assert.True(IsDone, "The writer waits for a round.");
        _roundLeft = null;
        _copiedFrames = _framesAfterRound;
        return new CheckpointRound(_copiedFrames, Failure: null);
    }

    public bool CopyRest(bool truncates)
    {
        if (_readerMark is not null)
        {
            return false;
        }

        LastRoundSeconds.Add((OperationsUpTo(_frames.Count) + OperationsOfSyncs) / OperationsPerSecond);
        Pass(TimeSpan.FromSeconds(LastRoundSeconds[^1]));
        _copiedFrames = _frames.Count;
        Truncations += truncates ? 1 : 0;
        return true;
    }

    public void EndCheckpoint() => Assert.Null(_roundLeft);

    public void Dispose() => _frames.Clear();

    private double OperationsUpTo(int frames)
    {
        var pages = _frames[_copiedFrames..frames].ToHashSet();
        var runs = pages.Count(page => !pages.Contains(page - 1));
        return runs + (pages.Count * (PageSize / IoCost.BytesPerOperation));
    }
}
