using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Queries;

/// <summary>Finds the documents that may match, by reading keys of indexes and ids, without the documents.</summary>
internal sealed class KeySearch(SqliteConnection connection, string collection, QueryPlan.Search plan, QueryBudget budget)
{
    internal const string Keys = "SELECT id, document, key FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3";
    internal const string Ids =
        "SELECT id, number FROM documents WHERE collection = ?1 AND id >= CAST(?2 AS TEXT) AND id < CAST(?3 AS TEXT)";

    /// <summary>The work to keep an id among the first ones.</summary>
    private const int KeptCost = 200;

    private readonly RowSet _seen = new();

    /// <summary>Whether <see cref="FindFirst"/> has left out later documents.</summary>
    public bool HasMore { get; private set; }

    /// <summary>Whether the search has ended before its last key, because the query must stop.</summary>
    public bool WasStopped { get; private set; }

    /// <summary>Returns each document once, in any order.</summary>
    public IEnumerable<Candidate> FindAll() => Entries().Where(entry => _seen.Add(entry.Row)).Select(entry => entry.ToCandidate());

    /// <summary>Returns the first documents in the order of ids; null if the plan gives up, or the query must stop.</summary>
    /// <param name="afterId">The id after which they begin; null for all.</param>
    public Candidate[]? FindFirst(bool isDescending, string? afterId)
    {
        var direction = isDescending ? -1 : 1;
        var after = afterId is null ? null : Encoding.UTF8.GetBytes(afterId);
        var lastFirst = Comparer<byte[]>.Create((one, other) => direction * other.AsSpan().SequenceCompareTo(one));
        var kept = new PriorityQueue<Candidate, byte[]>(lastFirst);
        long found = 0;
        foreach (var entry in Entries())
        {
            var id = entry.Id;
            if ((after is not null && direction * id.SequenceCompareTo(after) <= 0) || !_seen.Add(entry.Row))
            {
                continue;
            }

            if (++found > plan.MaxRows)
            {
                return null;
            }

            if (kept.Count == plan.MaxIds && direction * id.SequenceCompareTo(kept.Peek().Id) < 0)
            {
                kept.Dequeue();
            }

            if (kept.Count < plan.MaxIds)
            {
                var candidate = entry.ToCandidate();
                kept.Enqueue(candidate, candidate.Id);
                budget.CountWork(KeptCost);
            }
        }

        HasMore = found > kept.Count;
        return WasStopped ? null : Reverse(kept);
    }

    public IEnumerable<DocumentRow> Read(IEnumerable<Candidate> candidates)
    {
        using var finder = new RowFinder(connection, readsHistory: false);
        foreach (var (id, number, index) in candidates)
        {
            var address = RowAddress.OfPresent(number);
            if (index is null)
            {
                yield return finder.Read(address);
            }
            else
            {
                yield return finder.Find(address) is { } row && row.HasId(id) ? row : throw new DamagedIndexException(index.Value);
            }
        }
    }

    private Candidate[] Reverse(PriorityQueue<Candidate, byte[]> lastFirst)
    {
        var sorted = new Candidate[lastFirst.Count];
        for (var i = sorted.Length - 1; i >= 0; i--)
        {
            sorted[i] = lastFirst.Dequeue();
            budget.CountWork(KeptCost);
        }

        return sorted;
    }

    private IEnumerable<Entry> Entries() => plan.Sources.SelectMany(source => source is SearchSource.OfIndex(var slice, var text)
        ? Scan(slice.Ranges, slice, text)
        : Scan(((SearchSource.OfIds)source).Ranges.Select(QueryRows.BoundsOf), slice: null, text: null));

    /// <param name="slice">Null for ranges of ids.</param>
    private IEnumerable<Entry> Scan(IEnumerable<KeyRange> ranges, IndexSlice? slice, SearchedText? text)
    {
        var index = slice?.Number;
        var paths = slice?.Paths;
        using var entries = index is { } number ? connection.Rent(Keys).Bind(1, number) : connection.Rent(Ids).Bind(1, collection);
        foreach (var range in ranges.TakeWhile(_ => !WasStopped))
        {
            budget.CountWork(KeptCost);
            entries.Bind(2, range.From).Bind(3, range.To);
            while (entries.Step())
            {
                var key = text is null ? default : entries.Blob(2);
                if (!budget.TryCountKey(key.Length))
                {
                    WasStopped = true;
                    yield break;
                }

                if (text?.MayBeUnder(paths!.ValueIn(key, text.Part)) != false)
                {
                    yield return new(entries, index);
                }
            }

            entries.Reset();
        }
    }

    /// <summary>A row of <see cref="Keys"/> or <see cref="Ids"/>, which is valid until the next one is read.</summary>
    private readonly struct Entry(SqliteStatement statement, long? index)
    {
        public ReadOnlySpan<byte> Id => statement.Blob(0);

        public long Row => statement.Long(1);

        public Candidate ToCandidate() => new(Id.ToArray(), Row, index);
    }
}

/// <summary>A document that may match.</summary>
/// <param name="Id">In UTF-8.</param>
/// <param name="Index">The index that has named the document, if any.</param>
internal readonly record struct Candidate(byte[] Id, long Row, long? Index);
