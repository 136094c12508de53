using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>Finds the documents that may match, by reading keys of indexes and ids, without the documents.</summary>
internal sealed class KeySearch(SqliteConnection connection, DocumentQuery query, QueryBudget budget)
{
    internal const string Keys = "SELECT key, id, document FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3";
    internal const string Ids =
        "SELECT id, number FROM documents WHERE collection = ?1 AND id >= CAST(?2 AS TEXT) AND id < CAST(?3 AS TEXT)";

    /// <summary>For each id: its row, and the index that has named it, if any.</summary>
    private readonly Dictionary<string, (long Row, long? Index)> _found = new(StringComparer.Ordinal);
    private long _keysLeft = query.Limits.Keys;

    private bool IsWithinLimits => _keysLeft >= 0 && !budget.IsOutOfTime && _found.Count <= budget.RowsLeft;

    /// <summary>Returns the rows in the order of ids; null if there are too many keys or rows, or if the time is over.</summary>
    /// <param name="afterId">The id after which the rows begin; null for all.</param>
    public IEnumerable<DocumentRow>? Find(QueryPlan.Search plan, bool isDescending, string? afterId)
    {
        foreach (var source in plan.Sources.TakeWhile(_ => IsWithinLimits))
        {
            if (source is SearchSource.OfIndex(var slice, var text))
            {
                Scan(slice, text, IsWanted);
            }
            else
            {
                Scan(((SearchSource.OfIds)source).Ranges, IsWanted);
            }
        }

        return IsWithinLimits ? Read([.. _found.Keys.Order(Comparer<string>.Create(Compare))]) : null;

        bool IsWanted(string id) => afterId is null || Compare(id, afterId) > 0;

        int Compare(string id, string other) => isDescending ? string.CompareOrdinal(other, id) : string.CompareOrdinal(id, other);
    }

    private void Scan(IndexSlice slice, SearchedText? text, Func<string, bool> isWanted)
    {
        var paths = slice.Paths;
        using var entries = connection.Rent(Keys);
        foreach (var range in slice.Ranges.TakeWhile(_ => IsWithinLimits))
        {
            budget.CountKey(range.From.Length);
            entries.Bind(1, slice.Number).Bind(2, range.From).Bind(3, range.To);
            while (IsWithinLimits && entries.Step())
            {
                var key = entries.Blob(0);
                Count(key.Length);
                if (text?.MayBeUnder(paths.ValueIn(key, text.Part)) != false && entries.Text(1) is var id && isWanted(id))
                {
                    _found.TryAdd(id, (entries.Long(2), slice.Number));
                }
            }

            entries.Reset();
        }
    }

    private void Scan(IReadOnlyList<KeyRange> ids, Func<string, bool> isWanted)
    {
        using var rows = connection.Rent(Ids);
        foreach (var (from, to) in ids.Select(QueryRows.BoundsOf))
        {
            rows.Bind(1, query.Collection).Bind(2, from).Bind(3, to);
            while (IsWithinLimits && rows.Step())
            {
                var id = rows.Text(0);
                Count(id.Length);
                if (isWanted(id))
                {
                    _found.TryAdd(id, (rows.Long(1), Index: null));
                }
            }

            rows.Reset();
        }
    }

    private void Count(int bytes)
    {
        budget.CountKey(bytes);
        _keysLeft--;
    }

    private IEnumerable<DocumentRow> Read(List<string> ids)
    {
        using var finder = new RowFinder(connection, readsHistory: false);
        foreach (var id in ids)
        {
            var (number, index) = _found[id];
            var address = RowAddress.OfPresent(number);
            if (index is null)
            {
                yield return finder.Read(address);
            }
            else
            {
                yield return finder.Find(address) is { } row && row.Id == id ? row : throw new DamagedIndexException(index.Value);
            }
        }
    }
}
