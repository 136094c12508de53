using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>The rows of a range that a helper has kept and dropped.</summary>
internal sealed class Prefiltered
{
    /// <summary>The numbers of the rows that the query must examine itself, in the order of the range.</summary>
    public List<long> Kept { get; } = [];

    public long KeptBytes { get; private set; }

    public long Dropped { get; private set; }

    public long DroppedBytes { get; private set; }

    /// <summary>The number of matches among the dropped rows. They precede all kept rows, at which a cursor may end.</summary>
    public long Counted { get; set; }

    /// <summary>The unread rest of the range; null if the whole range was read.</summary>
    public ScanRange? Unread { get; set; }

    public void Add(DocumentRow row, int bytes, bool isKept)
    {
        if (isKept)
        {
            Kept.Add(row.Number);
            KeptBytes += bytes;
        }
        else
        {
            Dropped++;
            DroppedBytes += bytes;
        }
    }
}

/// <summary>Reads a range on a helper's thread, and drops the documents that cannot change the result of a query.</summary>
/// <param name="bound">The position that a document must precede in the query's order; null if all matches are needed.</param>
/// <param name="isCounted">See <see cref="RowExaminer.IsCounted"/>; null if the query needs more than the number of matches.</param>
internal sealed class Prefilter(DocumentQuery query, QueryPosition? bound, Func<DocumentRow, bool>? isCounted)
{
    /// <summary>
    /// The work limit for one document: about a millisecond. A more costly document is left to the query, which counts its work.
    /// </summary>
    private const long MaxDocumentWork = 1 << 20;

    private readonly RequiredText _required = new(query.Filters);

    /// <summary>
    /// Reads and filters a range. Returns null after any failure. The query then reads the range itself, and reports what is wrong.
    /// </summary>
    public Prefiltered? TryRead(SqliteConnection connection, ScanRange range, int maxKept, Func<bool> mustEnd)
    {
        try
        {
            return Read(connection, range, maxKept, mustEnd);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private Prefiltered Read(SqliteConnection connection, ScanRange range, int maxKept, Func<bool> mustEnd)
    {
        using var evaluator = new FilterEvaluator();
        using var rows = range.Open(connection);
        var needsMetadata = RowExaminer.NeedsMetadata(query);
        var result = new Prefiltered();
        while (rows.Step())
        {
            var row = new DocumentRow(rows);
            if (range.Has(row))
            {
                var document = needsMetadata ? row.ToListed() : row.ToBodyOnly();
                var isNeeded = IsNeeded(document, evaluator);
                if (isNeeded && isCounted is not null && !evaluator.Budget.IsSpent && result.Kept is [])
                {
                    result.Counted += isCounted(row) ? 1 : 0;
                    isNeeded = false;
                }

                result.Add(row, document.Body.Length, isNeeded);
            }

            if (result.Kept.Count >= maxKept || mustEnd())
            {
                result.Unread = range.After(row);
                break;
            }
        }

        return result;
    }

    private bool IsNeeded(in ListedDocument document, FilterEvaluator evaluator)
    {
        evaluator.Budget.Refill(Math.Min(query.DocumentWork, MaxDocumentWork));
        var matches = !_required.RulesOut(document.Body) && evaluator.MeetsAll(query.Filters, document);
        return evaluator.Budget.IsSpent || (matches && !query.Order.IsClearlyOutside(document, after: null, bound));
    }
}
