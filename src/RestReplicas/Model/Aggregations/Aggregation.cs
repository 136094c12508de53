using RestReplicas.Model.Json;

namespace RestReplicas.Model.Aggregations;

/// <summary>
/// Counts the rows in each group, and adds up their numbers. A row is a document, or each element of its array if a path leads into one.
/// </summary>
/// <param name="by">The paths whose values define the groups.</param>
/// <param name="numbers">The paths of the numbers to add up. All paths together lead into one array at most.</param>
public sealed class Aggregation(IReadOnlyList<GroupPath> by, IReadOnlyList<FieldPath> numbers) : IAggregation
{
    /// <summary>The memory that every aggregation has, and the step by which it asks for more.</summary>
    public const int OwnBytes = 4 << 20;

    private const int BytesPerGroup = 200;
    private const int BytesPerArray = 32;

    /// <summary>Sorting and sending the groups takes about so long for each byte of their memory.</summary>
    private const double MicrosecondsPerByte = 0.01;

    private const int GroupsBetweenPauses = 1024;
    private const int ValueCost = 100;
    private const int ByteCost = 4;

    /// <summary>A document without a path into an array is one row.</summary>
    private static readonly List<Range> OneRow = [0..0];

    private readonly Dictionary<byte[], AggregationGroup> _groups = new(ByteComparer.Instance);
    private readonly FieldPath? _array = by.Select(group => group.Path).Concat(numbers).FirstOrDefault(path => path.IsEach)?.Array;

    /// <summary>For the present document: the keys of one row, the group of each row, and the keys of its new groups.</summary>
    private readonly byte[][] _keys = new byte[by.Count][];
    private readonly List<AggregationGroup> _groupsOfRows = [];
    private readonly List<byte[]> _begun = [];

    /// <summary>Whether long numbers have made the totals so large that the page ends.</summary>
    private bool _isFull;
    private long _maxBytes = OwnBytes;

    /// <summary>Asks for so many bytes beyond <see cref="OwnBytes"/>, in place of those that it got before.</summary>
    public Func<long, bool> TryReserve { get; init; } = _ => false;

    /// <summary>The approximate memory that the groups need, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The groups, in no particular order.</summary>
    public IReadOnlyCollection<AggregationGroup> Groups => _groups.Values;

    public TimeSpan TimeToRespond => TimeSpan.FromMicroseconds(Bytes * MicrosecondsPerByte);

    /// <summary>Whether the result is only the number of documents.</summary>
    public bool IsCount => by.Count == 0 && numbers.Count == 0;

    /// <summary>Sets the result of an aggregation that <see cref="IsCount"/>.</summary>
    public void SetCount(long documents)
    {
        if (documents > 0)
        {
            _groups[[]] = new AggregationGroup(key: [], paths: 0, writtenNumbers: null, numbers: 0) { Count = documents };
        }
    }

    /// <summary>
    /// Returns the first groups of an order as a heap, which leaves most of the sorting to the turns in which the response is sent.
    /// </summary>
    /// <param name="limit">Null for all groups.</param>
    /// <param name="pause">Lets other work pass.</param>
    public PriorityQueue<AggregationGroup, AggregationGroup> Select(GroupOrder order, int? limit, Action pause)
    {
        var lastFirst = Comparer<AggregationGroup>.Create((one, other) => order.Compare(other, one));
        var kept = new PriorityQueue<AggregationGroup, AggregationGroup>(limit ?? Groups.Count, limit is null ? order : lastFirst);
        foreach (var (number, group) in Groups.Index())
        {
            if (kept.Count == limit)
            {
                kept.EnqueueDequeue(group, group);
            }
            else
            {
                kept.Enqueue(group, group);
            }

            if (number % GroupsBetweenPauses == GroupsBetweenPauses - 1)
            {
                pause();
            }
        }

        return limit is null ? kept : new(kept.UnorderedItems, order);
    }

    /// <summary>Adds the rows of a document. Returns false, and does nothing, if this page has no room for their groups.</summary>
    /// <exception cref="RefusedQueryException">No page has room for them, or they take more than the budget.</exception>
    public bool Add(in ListedDocument document, WorkBudget budget)
    {
        if (_isFull)
        {
            return false;
        }

        var rows = _array is null ? OneRow : ArrayElements.Of(document.Body, _array);
        if (!TryFindGroups(document, rows, budget))
        {
            return _groups.Count > 0 ? false : throw RefusedQueryException.OfRows(document.Id);
        }

        var growth = AddNumbers(document, rows, budget);
        Bytes += growth;
        _isFull = growth > 0 && !HasRoomFor(0);
        _groupsOfRows.ForEach(group => group.Count++);
        return true;
    }

    /// <summary>Returns by how many bytes the totals have grown. The short number <c>9e399</c> makes totals of 400 digits.</summary>
    private long AddNumbers(in ListedDocument document, List<Range> rows, WorkBudget budget)
    {
        long growth = 0;
        for (var i = 0; i < numbers.Count; i++)
        {
            var ofDocument = numbers[i].IsEach ? default : document.NumberAt(numbers[i]);
            for (var row = 0; row < rows.Count; row++)
            {
                var element = document.Body[rows[row]];
                var number = numbers[i].IsEach ? ValueKey.NumberAt(element, numbers[i].InElement) : ofDocument;
                Spend(budget, element.Length + number.Length, document);
                ref var totals = ref _groupsOfRows[row].Numbers[i];
                var bytesBefore = totals.ExtraBytes;
                totals.Add(number);
                growth += totals.ExtraBytes - bytesBefore;
                if (growth > OwnBytes)
                {
                    throw RefusedQueryException.OfRows(document.Id);
                }
            }
        }

        return growth;
    }

    private static void Spend(WorkBudget budget, long bytes, in ListedDocument document)
    {
        if (!budget.Spend(ValueCost + (bytes * ByteCost)))
        {
            throw RefusedQueryException.OfRows(document.Id);
        }
    }

    private bool TryFindGroups(in ListedDocument document, List<Range> rows, WorkBudget budget)
    {
        var bytesBefore = Bytes;
        _groupsOfRows.Clear();
        _begun.Clear();
        foreach (var row in rows)
        {
            var element = document.Body[row];
            var key = ReadKeys(document, element, isFirstRow: _groupsOfRows.Count == 0);
            Spend(budget, key.Length + ((long)element.Length * by.Count), document);
            if ((_groups.TryGetValue(key, out var known) ? known : Begin(key, document, element, budget)) is not { } group)
            {
                _begun.ForEach(begun => _groups.Remove(begun));
                Bytes = bytesBefore;
                return false;
            }

            _groupsOfRows.Add(group);
        }

        return true;
    }

    /// <summary>Reads the keys of a row, and returns them as one.</summary>
    private byte[] ReadKeys(in ListedDocument document, ReadOnlySpan<byte> element, bool isFirstRow)
    {
        for (var i = 0; i < _keys.Length; i++)
        {
            var path = by[i].Path;
            if (path.IsEach || isFirstRow)
            {
                _keys[i] = by[i].GroupOf(path.IsEach ? ValueKey.Of(element, path.InElement) : document.KeyAt(path));
            }
        }

        var joined = _keys is [.., var last] ? last : [];
        for (var i = _keys.Length - 2; i >= 0; i--)
        {
            joined = [.. IndexKey.Escape(_keys[i]), .. IndexKey.Separator, .. joined];
        }

        return joined;
    }

    /// <summary>Begins the group of the present row. Returns null if the page has no room for it.</summary>
    private AggregationGroup? Begin(byte[] key, in ListedDocument document, ReadOnlySpan<byte> element, WorkBudget budget)
    {
        if (Bytes > 0 && !HasRoomFor(key.Length))
        {
            return null;
        }

        byte[]?[]? writtenNumbers = null;
        for (var i = 0; i < _keys.Length; i++)
        {
            if (_keys[i] is [(byte)ValueKey.Kind.Number, ..])
            {
                var path = by[i].Path;
                Spend(budget, path.IsEach ? element.Length : document.Body.Length, document);
                var number = path.IsEach ? ValueKey.NumberAt(element, path.InElement) : document.NumberAt(path);
                writtenNumbers ??= new byte[_keys.Length][];
                writtenNumbers[i] = number.ToArray();
                Bytes += number.Length + (2 * BytesPerArray);
            }
        }

        Bytes += key.Length + BytesPerGroup + (NumberTotals.MinBytes * numbers.Count);
        _begun.Add(key);
        return _groups[key] = new(key, by.Count, writtenNumbers, numbers.Count);
    }

    private bool HasRoomFor(long more)
    {
        while (Bytes + more > _maxBytes)
        {
            if (!TryReserve(_maxBytes))
            {
                return false;
            }

            _maxBytes += OwnBytes;
        }

        return true;
    }
}
