using RestReplicas.Storage.History;
using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Tells which rows match a query, and counts them as read. A scan reads only the columns that the query needs, and leaves the hash to
/// <see cref="Verify"/>, through which everything must pass that a response is made of.
/// </summary>
/// <param name="view">Null if only present documents are read.</param>
internal sealed class RowExaminer(DocumentQuery query, HistoryView? view, HiddenDocuments hidden, QueryBudget budget) : IDisposable
{
    private readonly FilterEvaluator _evaluator = new() { FitsSchema = query.FitsSchema };
    private readonly RequiredText _required = new(query.Filters);
    private readonly bool _mayBeEmptied = hidden.Emptied.ContainsKey(query.Collection);
    private readonly bool _needsMetadata = NeedsMetadata(query);

    /// <summary>The slice whose entries lead to the rows, and are checked against them; null if there is none.</summary>
    public IndexSlice? Slice { get; set; }

    /// <summary>Whether the filters or the first path of the sort need more of a document than its body.</summary>
    public static bool NeedsMetadata(DocumentQuery query) =>
        query.Order.Paths is [{ Path.IsMetadata: true }, ..] || query.Leaves.Any(leaf => leaf is Filter.Field { Path.IsMetadata: true });

    /// <summary>Returns the document as the filters and the first path of the sort need it.</summary>
    public ListedDocument Read(DocumentRow row)
    {
        var document = _needsMetadata || Slice is not null ? row.ToListed() : row.ToBodyOnly();
        budget.CountDocument(document.Body.Length);
        return document;
    }

    /// <param name="document">The result of <see cref="Read"/>.</param>
    public bool Matches(DocumentRow row, in ListedDocument document)
    {
        try
        {
            return Evaluate(row, document);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            Verify(row, document); // damage can cause any exception
            throw;
        }
    }

    /// <summary>Returns the whole document, or throws if the row does not match its hash.</summary>
    /// <param name="read">The result of <see cref="Read"/>, if there is one.</param>
    public ListedDocument Verify(DocumentRow row, ListedDocument read = default)
    {
        var document = string.IsNullOrEmpty(read.Id) ? row.ToListed() : read;
        row.Verify(query.Collection, document);
        return document;
    }

    /// <summary>Whether a present row that meets the filters counts. Throws like <see cref="Verify"/>. Any thread may call it.</summary>
    public bool IsCounted(DocumentRow row)
    {
        Verify(row);
        return IsVisible(row);
    }

    /// <summary>Adds a document to an aggregation. Returns false if the aggregation has no room for the document.</summary>
    public bool AddTo(IAggregation aggregation, in ListedDocument document)
    {
        _evaluator.Budget.Refill(query.DocumentWork);
        var isAdded = aggregation.Add(document, _evaluator.Budget);
        budget.CountWork(query.DocumentWork - _evaluator.Budget.Remaining);
        return isAdded;
    }

    public void Dispose() => _evaluator.Dispose();

    private static bool IsAmong(ReadOnlySpan<byte> key, IReadOnlyList<byte[]> keys)
    {
        for (var i = 0; i < keys.Count; i++)
        {
            if (key.SequenceEqual(keys[i]))
            {
                return true;
            }
        }

        return false;
    }

    private bool Evaluate(DocumentRow row, in ListedDocument document)
    {
        if (Slice is { } slice && !HasKey(document, slice.Paths, IndexRows.KeyOf(row)))
        {
            throw new DamagedIndexException(slice.Number);
        }

        _evaluator.Budget.Refill(query.DocumentWork);
        var matches = !_required.RulesOut(document.Body) && _evaluator.MeetsAll(query.Filters, document);
        budget.CountWork(query.DocumentWork - _evaluator.Budget.Remaining);
        if (_evaluator.Budget.IsSpent && IsVisible(row))
        {
            throw RefusedQueryException.OfFilter(row.Id);
        }

        return matches && IsVisible(row);
    }

    /// <summary>
    /// Whether a key is one of the document's index keys. An index that is being converted can still have a key of another collation.
    /// </summary>
    private bool HasKey(in ListedDocument document, IndexPaths paths, ReadOnlySpan<byte> key) =>
        IsAmong(key, paths.KeysOf(document, query.Order.Collation)) || IsAmong(key, paths.KeysInAnyCollation(document));

    private bool IsVisible(DocumentRow row) =>
        view?.Shows(row) ?? !(row.Meta.ExpiresAt <= hidden.Now || (_mayBeEmptied && hidden.WasEmptied(query.Collection, row.Version)));
}
