using System.Buffers.Binary;
using RestReplicas.Common;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Follows what the writer writes to the WAL (https://sqlite.org/fileformat2.html#walformat): its length, and the work of copying its pages
/// to the database file. Only the user of the write connection calls it.
/// </summary>
internal sealed class WalFrames(int pageSize)
{
    /// <summary>A frame's header has its page's number. The next four bytes are 0, except in a transaction's last frame.</summary>
    public const int HeaderBytes = 24;

    private readonly int _pagesPerBlock = Math.Max(1, IoCost.BlockBytes / pageSize);
    private readonly double _operationsPerBlock = Math.Max(pageSize, IoCost.BlockBytes) / IoCost.BytesPerOperation;
    private readonly NumberSet _changedBlocks = new();
    private IoCost _cost;

    /// <summary>The end of the last commit. The file may be longer.</summary>
    public long Length { get; private set; }

    /// <summary>The number of frames up to <see cref="Length"/>.</summary>
    public long Count => Length / (HeaderBytes + pageSize);

    /// <summary>Rises whenever the WAL is written from its start. SQLite does that by itself if all frames are copied.</summary>
    public int Restarts { get; private set; }

    /// <summary>The greatest <see cref="Length"/> since the file was empty.</summary>
    public long PeakLength { get; set; }

    public long WrittenBytes { get; private set; }

    public long UnsyncedBytes { get; private set; }

    public IoBrake Brake { get; } = new();

    /// <summary>Called with the duration and the bytes of each sync.</summary>
    public Action<TimeSpan, long>? Synced { get; init; }

    /// <summary>The work of copying the pages that have changed since <see cref="TakeOperations"/>. Each page counts once.</summary>
    public double Operations { get; private set; }

    public static bool IsCommit(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadUInt32BigEndian(header[4..]) != 0;

    /// <summary>
    /// Records a write to the WAL. Must be called for each of SQLite's writes: the file's header, a frame's header, or a page.
    /// </summary>
    public void RecordWrite(ReadOnlySpan<byte> bytes, long offset)
    {
        WrittenBytes += bytes.Length;
        UnsyncedBytes += bytes.Length;
        _cost = _cost.Plus(new IoCost(Operations: 0, bytes.Length));
        if (offset == 0)
        {
            Restarts++;
            Clear();
        }
        else if (bytes.Length == HeaderBytes)
        {
            RecordPage(BinaryPrimitives.ReadUInt32BigEndian(bytes));
            Length = IsCommit(bytes) ? offset + HeaderBytes + pageSize : Length;
            PeakLength = Math.Max(PeakLength, Length);
        }
    }

    public void RecordSync(TimeSpan took)
    {
        Brake.RecordSync(took, UnsyncedBytes);
        Synced?.Invoke(took, UnsyncedBytes);
        UnsyncedBytes = 0;
    }

    /// <summary>
    /// Marks the WAL as empty. Must be called when a checkpoint has copied all frames, and the next commit will restart the WAL.
    /// </summary>
    public void Clear()
    {
        Length = 0;
        TakeOperations();
    }

    /// <summary>Returns <see cref="Operations"/>, and begins to count them again.</summary>
    public double TakeOperations()
    {
        var operations = Operations;
        Operations = 0;
        _changedBlocks.Clear();
        return operations;
    }

    /// <summary>Returns the cost of the writes since the last call.</summary>
    public IoCost TakeCost()
    {
        var cost = _cost with { Operations = Math.Max(0, _cost.Operations) };
        _cost = default;
        return cost;
    }

    /// <summary>
    /// Counts the operations for a changed page. A block needs an operation of its own, unless it extends a run. A block that joins two
    /// runs saves an operation.
    /// </summary>
    private void RecordPage(long page)
    {
        var block = (page - 1) / _pagesPerBlock;
        if (_changedBlocks.Add(block))
        {
            var neighbours = (_changedBlocks.Contains(block - 1) ? 1 : 0) + (_changedBlocks.Contains(block + 1) ? 1 : 0);
            var operations = 1 - neighbours + _operationsPerBlock;
            Operations += operations;
            _cost = _cost.Plus(new IoCost(operations, WalBytes: 0));
        }
    }
}
