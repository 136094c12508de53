using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Reads ranges of present documents, in pieces. While the query examines one piece, helpers drop the documents of the next pieces that the
/// query does not need. The query then examines the remaining documents itself, in order, so the documents of its result do not depend on
/// the helpers.
/// </summary>
/// <remarks>With two processors, a count or a sort of a million documents takes 0.6 s. Without helpers, it takes 1.0 s.</remarks>
/// <param name="siblings">Returns up to the given number of further connections that see the same state; null if there can be none.</param>
internal sealed class RangeScanner(
    SqliteConnection connection, DocumentQuery query, QueryBudget budget, Func<int, IReadOnlyList<SqliteConnection>>? siblings)
{
    /// <summary>The number of rows that helpers must drop for each kept row to be worthwhile, because a kept row is read twice.</summary>
    private const int MinDroppedPerKept = 3;

    /// <summary>The number of pieces that the query reads alone after helpers have not been worthwhile.</summary>
    private const int PiecesAfterWaste = 32;

    /// <summary>The first piece is smaller by this factor, because after the next write, no other connection sees this state.</summary>
    private const int FirstPieceDivisor = 4;

    /// <summary>The part of the range that has not been read; null at its end.</summary>
    private ScanRange? _unread;

    /// <summary>The rows that a helper has kept before <see cref="_unread"/>. They are examined while the next helpers run.</summary>
    private List<long> _kept = [];
    private int _piecesAlone;
    private Func<DocumentRow, bool>? _isCounted;
    private long _counted;

    /// <summary>The best rows of a sort so far; null if the query needs all matches.</summary>
    public FirstRows? Best { get; set; }

    /// <summary>Whether a scan has ended among the rows of other collections, because the query must stop.</summary>
    public bool WasStopped { get; private set; }

    private IScanHelpers? Helpers => siblings is null || (query.Filters is [] && Best is null) ? null : query.Limits.Helpers;

    /// <summary>Begins a count, for which helpers also drop the matches that they have counted.</summary>
    /// <inheritdoc cref="Prefilter"/>
    public void LetHelpersCount(Func<DocumentRow, bool> isCounted)
    {
        _isCounted = isCounted;
        _counted = 0;
    }

    /// <summary>Returns the matches that helpers have counted since the last call. They all precede the current row.</summary>
    public long TakeCounted()
    {
        var counted = _counted;
        _counted = 0;
        return counted;
    }

    /// <summary>Returns the rows that the query needs, and any others. Each row is valid until the next one is read.</summary>
    public IEnumerable<DocumentRow> Read(ScanRange range)
    {
        WasStopped = false;
        _kept = [];
        return Helpers is { } helpers ? Pieces(range, helpers).SelectMany(piece => piece) : ReadAlone(range, long.MaxValue);
    }

    /// <summary>Splits a range into pieces. Each piece must be read to its end before the next one is asked for.</summary>
    private IEnumerable<IEnumerable<DocumentRow>> Pieces(ScanRange range, IScanHelpers helpers)
    {
        yield return ReadAlone(range, helpers.PieceRows / FirstPieceDivisor);
        var connections = _unread is null || query.UsesSchema || helpers.MustYield ? [] : siblings!(helpers.MaxCount);
        while (_unread is { } unread && !WasStopped)
        {
            var count = Math.Min(helpers.CountAvailable(), connections.Count);
            if (_piecesAlone-- > 0 || count == 0)
            {
                yield return ReadKept();
                yield return ReadAlone(unread, helpers.PieceRows);
                continue;
            }

            foreach (var piece in ReadTogether(unread, helpers, [.. connections.Take(count)]).TakeWhile(_ => !WasStopped))
            {
                yield return piece;
            }
        }

        if (!WasStopped)
        {
            yield return ReadKept();
        }
    }

    /// <summary>Reads one piece while helpers read the next pieces. The helpers stop when the query has finished its own piece.</summary>
    private IEnumerable<IEnumerable<DocumentRow>> ReadTogether(ScanRange range, IScanHelpers helpers, List<SqliteConnection> connections)
    {
        var ranges = Split(range, helpers.PieceRows, most: 1 + connections.Count);
        var prefilter = new Prefilter(query, Best?.Bound, _isCounted);
        using var end = new CancellationTokenSource();
        var helping = new List<Task<Prefiltered?>>();
        try
        {
            helping.AddRange(connections.Zip(ranges.Skip(1), Begin));
            yield return ReadKept();
            yield return ReadAlone(ranges[0], long.MaxValue);
        }
        finally
        {
            end.Cancel();
            Task.WaitAll(helping);
        }

        foreach (var (helper, ofHelper) in helping.Zip(ranges.Skip(1)))
        {
            yield return ReadKept();
            if (_unread is { } leftByPrevious)
            {
                yield return ReadAlone(leftByPrevious, long.MaxValue);
            }

            Accept(ofHelper, helper.Result);
        }

        Task<Prefiltered?> Begin(SqliteConnection sibling, ScanRange piece) =>
            helpers.TryBegin(() => prefilter.TryRead(sibling, piece, helpers.PieceRows, MustEnd)) ?? Task.FromResult<Prefiltered?>(null);

        bool MustEnd() => end.IsCancellationRequested || helpers.MustYield;
    }

    private List<ScanRange> Split(ScanRange range, int rows, int most)
    {
        List<ScanRange> ranges = [range];
        while (ranges.Count < most && ranges[^1].Split(connection, rows) is (var first, { } remainder))
        {
            ranges[^1] = first;
            ranges.Add(remainder);
        }

        return ranges;
    }

    private void Accept(ScanRange range, Prefiltered? found)
    {
        if (found is null || !budget.TryCount(found))
        {
            _unread = range;
            return;
        }

        _counted += found.Counted;
        _kept = found.Kept;
        _unread = found.Unread;
        _piecesAlone = found.Dropped < MinDroppedPerKept * found.Kept.Count ? PiecesAfterWaste : 0;
    }

    private IEnumerable<DocumentRow> ReadKept()
    {
        using var finder = new RowFinder(connection, readsHistory: false);
        foreach (var number in _kept)
        {
            yield return finder.Read(RowAddress.OfPresent(number));
        }

        _kept = [];
    }

    private IEnumerable<DocumentRow> ReadAlone(ScanRange range, long maxRows)
    {
        _unread = null;
        using var rows = range.Open(connection);
        for (long read = 1; !WasStopped && rows.Step(); read++)
        {
            var row = new DocumentRow(rows);
            if (range.Has(row))
            {
                yield return row;
            }
            else
            {
                WasStopped = !budget.TryCountSkippedRow();
            }

            if (read >= maxRows)
            {
                _unread = range.After(row);
                break;
            }
        }
    }
}
