using RestReplicas.Common;

namespace RestReplicas.Storage.Queries;

/// <summary>Counts what a list reads, and tells when the current plan has reached a limit.</summary>
internal sealed class QueryBudget(DocumentQuery query, CancellationToken cancelled)
{
    /// <summary>
    /// The clock is read after each so many bytes were searched, which takes some milliseconds. So a small page is never cut short, however
    /// slow the machine is.
    /// </summary>
    private const long WorkBetweenClockReadings = 4 << 20;

    /// <summary>Finding a row or a key takes as long as searching about so many bytes.</summary>
    private const int RowOverhead = 256;

    private const int KeyOverhead = 32;

    /// <summary>Checking a document against a schema may take long, whatever its size.</summary>
    private readonly long _rowOverhead = query.UsesSchema ? WorkBetweenClockReadings : RowOverhead;

    private long _bytes;
    private long _work;
    private long _maxRows;
    private Deadline _deadline;

    /// <summary>The number of documents that all plans have read.</summary>
    public long Rows { get; private set; }

    public long RowsLeft => _maxRows - Rows;

    public bool IsOutOfTime { get; private set; }

    public bool IsSpent => RowsLeft <= 0 || _bytes >= query.Limits.Bytes || IsOutOfTime;

    /// <summary>Starts a plan, which may read as much as a whole page, whatever earlier plans have read.</summary>
    public void Begin(QueryPlan plan, Deadline deadline)
    {
        _maxRows = Rows + Math.Min(query.Limits.Rows, plan.MaxRows);
        _bytes = 0;
        _deadline = deadline;
        _work = 0;
        IsOutOfTime = false;
    }

    public void CountDocument(int bytes)
    {
        cancelled.ThrowIfCancellationRequested();
        Rows++;
        _bytes += bytes;
        CountWork(bytes + _rowOverhead);
    }

    public void CountKey(int bytes) => CountWork(bytes + KeyOverhead);

    /// <param name="work">In the units of <see cref="Json.WorkBudget"/>, each of which takes about as long as searching a byte.</param>
    public void CountWork(long work)
    {
        _work += work;
        if (_work >= WorkBetweenClockReadings)
        {
            cancelled.ThrowIfCancellationRequested();
            _work = 0;
            IsOutOfTime = _deadline.IsOver;
        }
    }
}
