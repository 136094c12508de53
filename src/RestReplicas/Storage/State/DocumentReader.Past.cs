using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Lists;
using RestReplicas.Storage.Past;

namespace RestReplicas.Storage.State;

// Questions about the past. Most are lists at a moment.
public sealed partial class DocumentReader
{
    private static readonly ListLimits OneDocument = new(Documents: 1, Rows: 1, Bytes: 1);
    private static readonly ListLimits AllIndexes = new(Documents: IndexTable.MaxIndexes, Rows: 100_000, Bytes: 1 << 20);

    /// <summary>Returns a document as it was at a moment.</summary>
    public (Position Applied, PastMoment At, StoredDocument? Document) Get(
        string collection, string id, PastBound at, CancellationToken cancelled)
    {
        var query = ListAt(collection, at, OneDocument) with { Filters = [Filter.Parse(".id", $"\"{id}\"", out _)!] };
        var (applied, found) = List(query, cancelled);
        return (applied, found.At!, found is ListResult.Page { Items: [var document] } ? document : null);
    }

    /// <summary>Returns the time of a bound. For a position, that is the first millisecond after the last moment before it.</summary>
    public long TimeOf(PastBound at) =>
        at.Position is null ? at.Time : Read((reader, _) => PastMoment.Find(reader.Connection, at, collection: "").Time + 1);

    /// <inheritdoc cref="HistoryReader.DeletedAt"/>
    public long DeletedAt(string collection, string id) => Read((reader, _) => HistoryReader.DeletedAt(reader.Connection, collection, id));

    /// <summary>
    /// Returns the collections that had documents at a moment, ordered by name. A count is null if it is no longer known, or if counting
    /// would exceed the limits.
    /// </summary>
    public (Position Applied, PastMoment At, IReadOnlyList<(string Collection, long? Count)> Collections) Collections(
        PastBound at, ListLimits limits, CancellationToken cancelled) => Read((reader, applied) =>
    {
        var moment = PastMoment.Find(reader.Connection, at, collection: "");
        var rowsLeft = limits.Rows;
        var found = new List<(string, long?)>();
        foreach (var (name, first) in HistoryReader.Collections(reader.Connection))
        {
            if (first > moment.Before.Index)
            {
                found.Add((name, null));
                continue;
            }

            var query = ListAt(name, at, limits with { Documents = 1, Rows = Math.Max(1, rowsLeft) }) with { IsCounted = true };
            var executor = new ListExecutor(
                reader.Connection, query, moment, directory.Hidden, new HashSet<long>(), long.MaxValue, cancelled);
            var page = (ListResult.Page)executor.Read();
            rowsLeft -= (int)page.Cost.Rows;
            if (page.Count is not { Documents: 0, IsExact: true })
            {
                found.Add((name, page.Count is { IsExact: true } exact ? exact.Documents : null));
            }
        }

        return (applied, moment, found);
    });

    /// <summary>Returns the known names and paths of indexes that a collection had at a moment and does not have at present.</summary>
    public IEnumerable<(string Name, string Path)> FormerIndexes(string collection, PastBound at)
    {
        try
        {
            var present = Indexes(collection).Indexes.Select(index => index.Name).ToHashSet();
            var former = (ListResult.Page)List(ListAt(PastMoment.IndexesOf(collection), at, AllIndexes), CancellationToken.None).Result;
            var missing = former.Items.Where(index => !present.Contains(index.Id));
            return missing.Select(index => (index.Id, Encoding.UTF8.GetString(index.Body)));
        }
        catch (HistoryGoneException)
        {
            return [];
        }
    }

    private static ListQuery ListAt(string collection, PastBound at, ListLimits limits) =>
        new(collection, Filters: [], new ListOrder([]), After: null) { At = at, Limits = limits };
}
