using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Past;

namespace RestReplicas.Storage.Indexes;

/// <summary>
/// Reads one page of a list. If a plan reads documents in the order of the list, it stops when the page is full or a limit
/// is reached, and the page says where to continue. Otherwise all matching documents are read and sorted. Every document
/// that is read is verified against its hash.
/// </summary>
internal sealed partial class ListExecutor(
    SqliteConnection connection, ListQuery query, HiddenDocuments hidden, IReadOnlySet<long> distrusted, long maxPageBytes, CancellationToken cancelled)
{
    private const string Columns = "SELECT d.number, d.id, d.term, d.idx, d.updated_at, d.hash, d.body";

    /// <summary>The moment of the past that is read; null for the present.</summary>
    public PastMoment? At { get; init; }

    /// <summary>Whether rows can be former versions. Rows then contain the time when the version ended.</summary>
    private bool HasVersions => At is not null || query.VersionsOf is not null;

    private long _rows;
    private long _bytes;
    private (long Rows, long Bytes) _limit;

    /// <summary>The index in use. Its key is the last column of each row.</summary>
    private IndexDefinition? _index;

    private bool IsSpent => _rows >= _limit.Rows || _bytes >= _limit.Bytes;

    private ListCost Cost => new(_rows, _index?.Name);

    /// <summary>Throws <see cref="DamagedIndexException"/> or <see cref="DamagedStateException"/>.</summary>
    public ListResult Read()
    {
        if (query.VersionsOf is { } id)
        {
            _limit = (query.Limits.Rows, query.Limits.Bytes);
            return Walk(VersionsOf(id, query.After));
        }

        if (query.After is { } after && !query.Order.Includes(after))
        {
            return new ListResult.OtherOrder();
        }

        var planner = new ListPlanner(connection, query, distrusted);
        foreach (var plan in planner.Plans())
        {
            if (Execute(plan) is { } page)
            {
                return query.IsCounted ? page with { Count = Count(page, planner), Cost = page.Cost with { Rows = _rows } } : page;
            }
        }

        return new ListResult.NeedsIndex(planner.FindIndexOfOrder(), new(_rows, Index: null));
    }

    /// <summary>Returns null if a sort would exceed the limits.</summary>
    private ListResult.Page? Execute(ListPlan plan)
    {
        Begin(plan);
        return plan.Way switch
        {
            ListWay.InOrder => Walk(InOrder(plan, query.Order.IsDescending, query.After)),
            ListWay.NearlyInOrder => Select(InOrder(plan, query.Order.IsDescending, ADayBefore(query.After)), isNearlyInOrder: true),
            ListWay.MergeKeys => Walk(AtKeys(plan.Index!, plan.Ranges, query.After?.Id ?? "")),
            _ => Select(Candidates(plan)),
        };
    }

    /// <summary>Starts a plan. Each plan has the limits of a whole page, whatever earlier plans have read.</summary>
    private void Begin(ListPlan plan) => (_index, _limit) = (plan.Index, (_rows + query.Limits.Rows, _bytes + query.Limits.Bytes));

    private ListCount Count(ListResult.Page page, ListPlanner planner)
    {
        if (query.After is null && page.Next is null)
        {
            return new(page.Items.Count, IsExact: true);
        }

        if (query.Filters is [] && At is null)
        {
            return new(planner.CountDocuments() - hidden.CountExpired(connection).GetValueOrDefault(query.Collection), IsExact: true);
        }

        var plan = planner.PlanCount();
        Begin(plan);
        long count = 0;
        foreach (var row in Candidates(plan))
        {
            if (IsSpent)
            {
                return new(count, IsExact: false);
            }

            count += Matches(row, out _) ? 1 : 0;
        }

        return new(count, IsExact: true);
    }

    /// <summary>Returns all documents that a plan reads to sort, count or add them up, each once.</summary>
    private IEnumerable<SqliteStatement> Candidates(ListPlan plan)
    {
        var rows = InOrder(plan, descending: false, after: null);
        return plan.Index?.Path.IsEach == true ? rows.DistinctBy(row => row.Long(0)) : rows;
    }

    /// <param name="rows">Rows in the order of the list, starting at the page.</param>
    private ListResult.Page Walk(IEnumerable<SqliteStatement> rows)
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

            if (Matches(row, out var document))
            {
                bytes += row.Blob(6).Length;
                if (items.Count > 0 && bytes > maxPageBytes)
                {
                    return new(items, last, Cost);
                }

                items.Add(ToDocument(row));
                last = query.Order.PositionOf(document);
            }

            if (IsSpent)
            {
                return new(items, query.Order.PositionOf(document), Cost);
            }
        }

        return new(items, null, Cost);
    }

    /// <summary>Sorts the rows and returns the first page, or null if they exceed the limits.</summary>
    /// <param name="rows">All candidates, in any order.</param>
    private ListResult.Page? Select(IEnumerable<SqliteStatement> rows, bool isNearlyInOrder = false)
    {
        // The queue removes the last document in list order first. It keeps one more than fits on a page, to see whether
        // there is a next page.
        var kept = new PriorityQueue<long, ListPosition>(Comparer<ListPosition>.Create((a, b) => query.Order.Compare(b, a)));
        foreach (var row in rows)
        {
            if (isNearlyInOrder && kept.Count > query.Limits.Documents && kept.TryPeek(out _, out var last) && IsADayAfter(row.Blob(7), last))
            {
                break;
            }

            if (IsSpent)
            {
                return null;
            }

            if (Matches(row, out var document) && query.Order.PositionOf(document) is var position && (query.After is null || query.Order.Compare(position, query.After) > 0))
            {
                kept.Enqueue(row.Long(0), position);
                if (kept.Count > query.Limits.Documents + 1)
                {
                    kept.Dequeue();
                }
            }
        }

        return Fetch([.. kept.UnorderedItems.OrderBy(k => k.Priority, query.Order)]);
    }

    private ListResult.Page Fetch(IReadOnlyList<(long Number, ListPosition Position)> kept)
    {
        using var versions = new VersionReader(connection, isPast: At is not null);
        var items = new List<StoredDocument>();
        long bytes = 0;
        foreach (var (number, _) in kept)
        {
            var row = versions.Read(number)!;
            bytes += row.Blob(6).Length;
            if (items.Count == query.Limits.Documents || (items.Count > 0 && bytes > maxPageBytes))
            {
                return new(items, kept[items.Count - 1].Position, Cost);
            }

            items.Add(ToDocument(row));
        }

        return new(items, null, Cost);
    }

    private bool Matches(SqliteStatement row, out ListedDocument document)
    {
        cancelled.ThrowIfCancellationRequested();
        var body = row.Blob(6);
        document = new(row.Text(1), VersionOf(row), row.Long(4), body);
        (_rows, _bytes) = (_rows + 1, _bytes + body.Length);
        var stored = row.HashAndExpiry(5);
        if (!stored.Fits(query.Collection, document.Id, VersionOf(row), row.Long(4), body))
        {
            throw row.Long(0) < 0 ? new DamagedVersionException(query.Collection, VersionTrail.IndexOf(-row.Long(0))) : DamageEvidence.Document(query.Collection, document.Id);
        }

        if (_index is { } index && !IsAmong(row.Blob(7), document.IndexKeys(index.Path, query.Order.HasInstants)) && !IsAmong(row.Blob(7), document.IndexKeys(index.Path, hasInstants: false)))
        {
            throw new DamagedIndexException(index.Number);
        }

        if (HasVersions ? stored.ExpiresAt <= hidden.Now || !WasThen(row) : hidden.Contains(query.Collection, VersionOf(row), stored.ExpiresAt))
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

    private bool WasThen(SqliteStatement row) => At is not { Before.Index: var index } || (row.Long(3) < index && index <= row.Long(7));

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

    private StoredDocument ToDocument(SqliteStatement row) => new(row.Text(1), VersionOf(row), row.Long(4), row.Blob(6).ToArray())
    {
        ExpiresAt = row.HashAndExpiry(5).ExpiresAt,
        Until = HasVersions && !row.IsNull(8) ? row.Long(8) : null,
    };

    private static Position VersionOf(SqliteStatement row) => new(new(row.Long(2)), row.Long(3));
}
