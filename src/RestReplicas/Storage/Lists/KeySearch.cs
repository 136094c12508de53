using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

/// <summary>Finds the documents that may contain a part of a text, by reading the keys of indexes.</summary>
internal sealed class KeySearch(SqliteConnection connection, ListQuery query, ListBudget budget)
{
    internal const string Keys = "SELECT key, id, document FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3";

    private readonly Dictionary<string, (long Row, long Index)> _found = new(StringComparer.Ordinal);
    private long _keysLeft = query.Limits.Keys;

    /// <summary>Returns the rows in the order of ids; null if there are too many keys or rows, or if the time is over.</summary>
    /// <param name="afterId">The id after which the rows begin; null for all.</param>
    public IEnumerable<DocumentRow>? Find(ListPlan.Search plan, bool isDescending, string? afterId)
    {
        foreach (var source in plan.Sources)
        {
            if (!Scan(source, id => afterId is null || Compare(id, afterId) > 0))
            {
                return null;
            }
        }

        return Read([.. _found.Keys.Order(Comparer<string>.Create(Compare))]);

        int Compare(string id, string other) => isDescending ? string.CompareOrdinal(other, id) : string.CompareOrdinal(id, other);
    }

    private static bool MayMatch(ReadOnlySpan<byte> value, Filter searched, Filter[] others)
    {
        if (!searched.MayHoldFor(value))
        {
            return false;
        }

        // A member of an array says nothing about the other filters, which other members may match.
        foreach (var other in value is [(byte)ValueKey.Kind.String, ..] ? others : [])
        {
            if (!other.MayHoldFor(value))
            {
                return false;
            }
        }

        return true;
    }

    private bool Scan(SearchSource source, Func<string, bool> isWanted)
    {
        var (slice, part, searched) = source;
        var paths = slice.Paths;
        Filter[] others =
        [
            .. query.Filters.Where(other => other is { SearchedText: not null, Or: null } && other != searched)
                .Where(other => other.Path.Equals(searched.Path)),
        ];
        using var entries = connection.Rent(Keys);
        foreach (var range in slice.Ranges)
        {
            entries.Bind(1, slice.Number).Bind(2, range.From).Bind(3, range.To);
            while (entries.Step())
            {
                var key = entries.Blob(0);
                budget.CountKey(key.Length);
                if (MayMatch(paths.ValueIn(key, part), searched, others) && entries.Text(1) is var id && isWanted(id))
                {
                    _found.TryAdd(id, (entries.Long(2), slice.Number));
                }

                if (--_keysLeft < 0 || budget.IsOutOfTime || _found.Count > budget.RowsLeft)
                {
                    return false;
                }
            }

            entries.Reset();
        }

        return true;
    }

    private IEnumerable<DocumentRow> Read(List<string> ids)
    {
        using var finder = new RowFinder(connection, isPast: false);
        foreach (var id in ids)
        {
            var (number, index) = _found[id];
            yield return finder.Find(RowAddress.OfPresent(number)) is { } row && row.Id == id
                ? row
                : throw new DamagedIndexException(index);
        }
    }
}
