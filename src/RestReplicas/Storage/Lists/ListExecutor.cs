using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Past;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

/// <summary>
/// Reads one page of a list. If a plan reads documents in the order of the list, it stops when the page is full or a limit is reached, and
/// the page says where to continue. Otherwise all matching documents are read and sorted. Every document that is read is verified against
/// its hash.
/// </summary>
/// <param name="past">Null if only present documents are read.</param>
/// <param name="distrusted">Numbers of damaged indexes, which are not used.</param>
internal sealed partial class ListExecutor(
    SqliteConnection connection,
    ListQuery query,
    PastView? past,
    HiddenDocuments hidden,
    IReadOnlySet<long> distrusted,
    long maxPageBytes,
    CancellationToken cancelled)
{
    private readonly ListRows _rows = new(connection, query.Collection, past);
    private readonly ListPlanner _planner = new(connection, query, distrusted);
    private long _rowsRead;
    private long _bytesRead;
    private long _maxRows;
    private long _maxBytes;

    /// <summary>The index that the current plan reads.</summary>
    private IndexDefinition? _index;

    private bool IsSpent => _rowsRead >= _maxRows || _bytesRead >= _maxBytes;

    private ListCost Cost => new(_rowsRead, _index?.Name);

    /// <summary>
    /// Throws <see cref="DamagedIndexException"/>, <see cref="DamagedVersionException"/> or <see cref="DamagedStateException"/>.
    /// </summary>
    public ListResult Read()
    {
        if (query.VersionsOf is { } id)
        {
            Begin(index: null);
            return Walk(_rows.VersionsOf(id, query.After));
        }

        if (query.After is { } after && !query.Order.Includes(after))
        {
            return new ListResult.OtherOrder();
        }

        foreach (var plan in _planner.Plans())
        {
            if (Execute(plan) is { } page)
            {
                return query.IsCounted ? WithCount(page) : page;
            }
        }

        return new ListResult.NeedsIndex(_planner.FindIndexOfOrder(), new ListCost(_rowsRead, Index: null));
    }

    /// <summary>Returns null if a sort would exceed the limits.</summary>
    private ListResult.Page? Execute(ListPlan plan)
    {
        Begin(plan.Index);
        var isDescending = query.Order.IsDescending;
        return plan.Way switch
        {
            ListWay.InOrder => Walk(_rows.InOrder(plan, isDescending, query.After)),
            ListWay.NearlyInOrder => Sort(_rows.InOrder(plan, isDescending, ADayBefore(query.After)), isNearlyInOrder: true),
            ListWay.MergeKeys => Walk(_rows.AtKeys(plan.Index!, plan.Ranges, query.After?.Id ?? "")),
            _ => Sort(_rows.Candidates(plan), isNearlyInOrder: false),
        };
    }

    /// <summary>Starts a plan. Each plan has the limits of a whole page, whatever earlier plans have read.</summary>
    private void Begin(IndexDefinition? index)
    {
        _index = index;
        _maxRows = _rowsRead + query.Limits.Rows;
        _maxBytes = _bytesRead + query.Limits.Bytes;
    }

    private ListResult.Page WithCount(ListResult.Page page)
    {
        var count = Count(page);
        return page with { Count = count, Cost = page.Cost with { Rows = _rowsRead } };
    }

    private ListCount Count(ListResult.Page page)
    {
        if (query.After is null && page.Next is null)
        {
            return new(page.Items.Count, IsExact: true);
        }

        if (query.Filters is [] && past is null)
        {
            var expired = hidden.CountExpired(connection).GetValueOrDefault(query.Collection);
            return new(CollectionCounts.Read(connection, query.Collection) - expired, IsExact: true);
        }

        var plan = _planner.PlanCount();
        Begin(plan.Index);
        long count = 0;
        foreach (var row in _rows.Candidates(plan))
        {
            if (IsSpent)
            {
                return new(count, IsExact: false);
            }

            if (Matches(row, Examine(row)))
            {
                count++;
            }
        }

        return new(count, IsExact: true);
    }

    /// <param name="rows">Rows in the order of the list, starting at the page.</param>
    private ListResult.Page Walk(IEnumerable<DocumentRow> rows)
    {
        var items = new List<StoredDocument>();
        long bytes = 0;
        ListPosition? last = null;
        foreach (var row in rows)
        {
            if (items.Count == query.Limits.Documents)
            {
                return new(items, last, Cost);
            }

            var document = Examine(row);
            if (Matches(row, document))
            {
                bytes += row.Body.Length;
                if (items.Count > 0 && bytes > maxPageBytes)
                {
                    return new(items, last, Cost);
                }

                items.Add(row.ToDocument(document));
                last = query.Order.PositionOf(document);
            }

            if (IsSpent)
            {
                return new(items, query.Order.PositionOf(document), Cost);
            }
        }

        return new(items, Next: null, Cost);
    }

    /// <summary>Counts a row as read, and verifies it against its hash and against the index entry that led to it.</summary>
    private ListedDocument Examine(DocumentRow row)
    {
        cancelled.ThrowIfCancellationRequested();
        var document = row.ToListed();
        _rowsRead++;
        _bytesRead += document.Body.Length;
        row.Verify(query.Collection, document);
        if (_index is { } index && !HasKey(document, index.Path, ListRows.IndexKeyOf(row)))
        {
            throw new DamagedIndexException(index.Number);
        }

        return document;
    }

    /// <summary>An index that is being converted can still have a time under the key of its text.</summary>
    private bool HasKey(in ListedDocument document, MemberPath path, ReadOnlySpan<byte> key) =>
        IsAmong(key, document.IndexKeys(path, query.Order.HasInstants)) || IsAmong(key, document.IndexKeys(path, hasInstants: false));

    private bool Matches(DocumentRow row, in ListedDocument document)
    {
        if (!IsVisible(row, document.Version))
        {
            return false;
        }

        foreach (var filter in query.Filters)
        {
            if (!filter.Holds(document))
            {
                return false;
            }
        }

        return true;
    }

    private bool IsVisible(DocumentRow row, Position version) =>
        past?.Shows(row) ?? !hidden.Contains(query.Collection, version, row.Meta.ExpiresAt);

    private static bool IsAmong(ReadOnlySpan<byte> key, IReadOnlyList<byte[]> keys)
    {
        foreach (var other in keys)
        {
            if (key.SequenceEqual(other))
            {
                return true;
            }
        }

        return false;
    }
}
