using System.Buffers.Binary;
using NodaTime;
using RestReplicas.Json;

namespace RestReplicas.Queries;

/// <summary>
/// Counts the rows in each group, and adds up their numbers. A row is a document, or each element of its array if a path leads into one.
/// </summary>
/// <param name="by">The paths whose values define the groups.</param>
/// <param name="numbers">The paths of the numbers to add up. All paths together lead into one array at most.</param>
public sealed class Aggregation(IReadOnlyList<GroupPath> by, IReadOnlyList<FieldPath> numbers) : IAggregation
{
    private const int MaxGroups = 10_000;
    private const int MaxBytes = 4 << 20;
    private const int BytesPerGroup = 256;

    private const int ValueCost = 100;
    private const int ByteCost = 4;

    /// <summary>A document without a path into an array is one row.</summary>
    private static readonly List<Range> OneRow = [0..0];

    private readonly Dictionary<byte[], AggregationGroup> _groups = new(ValueKey.Comparer);
    private readonly FieldPath? _array = by.Select(group => group.Path).Concat(numbers).FirstOrDefault(path => path.IsEach)?.Array;

    /// <summary>For the present document: the keys of one row, the group of each row, and the keys of its new groups.</summary>
    private readonly byte[][] _keys = new byte[by.Count][];
    private readonly List<AggregationGroup> _groupsOfRows = [];
    private readonly List<byte[]> _begun = [];

    /// <summary>Whether long numbers have made the totals so large that the page ends.</summary>
    private bool _isFull;

    /// <summary>The approximate memory that the groups need, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The groups, sorted by their values.</summary>
    public IEnumerable<AggregationGroup> Groups => _groups.Values.Order(AggregationGroup.ByValues);

    public IReadOnlyCollection<AggregationGroup> UnsortedGroups => _groups.Values;

    /// <summary>Adds the rows of a document. Returns false, and does nothing, if this page has no room for their groups.</summary>
    /// <exception cref="CostlyDocumentException">No page has room for them, or they take more than the budget.</exception>
    public bool Add(in ListedDocument document, WorkBudget budget)
    {
        if (_isFull)
        {
            return false;
        }

        var rows = _array is null ? OneRow : ArrayElements.Of(document.Body, _array);
        if (!TryFindGroups(document, rows, budget))
        {
            return _groups.Count > 0 ? false : throw CostlyDocumentException.OfRows(document.Id);
        }

        var growth = AddNumbers(document, rows, budget);
        Bytes += growth;
        _isFull = growth > 0 && Bytes > MaxBytes;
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
                var totals = _groupsOfRows[row].Numbers[i];
                var bytesBefore = totals.Bytes;
                totals.Add(number);
                growth += totals.Bytes - bytesBefore;
                if (growth > MaxBytes)
                {
                    throw CostlyDocumentException.OfRows(document.Id);
                }
            }
        }

        return growth;
    }

    private static void Spend(WorkBudget budget, long bytes, in ListedDocument document)
    {
        if (!budget.Spend(ValueCost + (bytes * ByteCost)))
        {
            throw CostlyDocumentException.OfRows(document.Id);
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
            if ((_groups.GetValueOrDefault(key) ?? Begin(key, document, element, budget)) is not { } group)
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

        return _keys switch
        {
            [] => [],
            [var only] => only,
            _ => IndexKey.Join(_keys),
        };
    }

    /// <summary>Begins the group of the present row. Returns null if the page has no room for it.</summary>
    private AggregationGroup? Begin(byte[] key, in ListedDocument document, ReadOnlySpan<byte> element, WorkBudget budget)
    {
        if (_groups.Count == MaxGroups || (Bytes > 0 && Bytes + key.Length > MaxBytes))
        {
            return null;
        }

        var values = new JsonElement[_keys.Length];
        for (var i = 0; i < values.Length; i++)
        {
            var path = by[i].Path;
            var number = ReadOnlySpan<byte>.Empty;
            if (_keys[i] is [(byte)ValueKey.Kind.Number, ..])
            {
                Spend(budget, path.IsEach ? element.Length : document.Body.Length, document);
                number = path.IsEach ? ValueKey.NumberAt(element, path.InElement) : document.NumberAt(path);
            }

            values[i] = ToJson(_keys[i], number);
            Bytes += Math.Max(0, number.Length - _keys[i].Length); // a key lacks the zeros at a number's end
        }

        Bytes += (3 * key.Length) + BytesPerGroup + (NumberTotals.MinBytes * numbers.Count);
        _begun.Add(key);
        return _groups[key] = new([.. _keys], values, numbers.Select(_ => new NumberTotals()).ToArray());
    }

    /// <param name="number">The value as it was written, if it is a number.</param>
    private static JsonElement ToJson(byte[] key, ReadOnlySpan<byte> number) => (ValueKey.Kind)key[0] switch
    {
        ValueKey.Kind.String => JsonSerializer.SerializeToElement(Encoding.UTF8.GetString(ValueKey.TextOf(key))),
        ValueKey.Kind.Number => JsonElement.Parse(number),
        ValueKey.Kind.Null => JsonSerializer.SerializeToElement<object?>(null),
        var kind => JsonSerializer.SerializeToElement(kind == ValueKey.Kind.True),
    };
}

/// <param name="keys">The keys of the group's values, one for each path.</param>
public sealed class AggregationGroup(byte[][] keys, IReadOnlyList<JsonElement> values, IReadOnlyList<NumberTotals> numbers)
{
    public static readonly IComparer<AggregationGroup> ByValues = Comparer<AggregationGroup>.Create(Compare);

    private readonly byte[][] _keys = keys;

    /// <summary>The values that define the group, as JSON.</summary>
    public IReadOnlyList<JsonElement> Values { get; } = values;

    public IReadOnlyList<NumberTotals> Numbers { get; } = numbers;

    public long Count { get; set; }

    private static int Compare(AggregationGroup one, AggregationGroup other)
    {
        for (var i = 0; i < one._keys.Length; i++)
        {
            if (one._keys[i].AsSpan().SequenceCompareTo(other._keys[i]) is not 0 and var order)
            {
                return order;
            }
        }

        return 0;
    }
}

/// <summary>A path whose values define groups.</summary>
/// <param name="TimeLength">
/// The number of characters of a time to group by, such as 4 for its year; null to group by whole values of any type.
/// </param>
public sealed record GroupPath(FieldPath Path, int? TimeLength)
{
    /// <summary>The zone whose years, months or days group the times that have an offset; null to group all by their text.</summary>
    public DateTimeZone? Zone { get; init; }

    /// <summary>
    /// The key of a row's group. Rows whose value is missing, an array or an object are in the group of null; with
    /// <see cref="TimeLength"/>, also those whose value is not a time.
    /// </summary>
    /// <param name="key">The key of the value at the path.</param>
    public byte[] GroupOf(byte[] key)
    {
        if (Path.Equals(FieldPath.UpdatedAt))
        {
            key = ValueKey.OfString(Encoding.UTF8.GetBytes(Rfc3339.Of(BinaryPrimitives.ReadInt64BigEndian(key.AsSpan(1)))));
        }

        if (TimeLength is { } length)
        {
            key = Zone is null ? key : ZonedTime.DayOf(key, Zone);
            return IsTime(ValueKey.TextOf(key), length) ? key[..(1 + length)] : [(byte)ValueKey.Kind.Null];
        }

        var hasNoGroup = (ValueKey.Kind)key[0] is ValueKey.Kind.Missing or ValueKey.Kind.Array or ValueKey.Kind.Object;
        return hasNoGroup ? [(byte)ValueKey.Kind.Null] : key;
    }

    private static bool IsTime(ReadOnlySpan<byte> text, int length)
    {
        for (var i = 0; i < length; i++)
        {
            if (i >= text.Length || (i is 4 or 7 ? text[i] != '-' : !char.IsAsciiDigit((char)text[i])))
            {
                return false;
            }
        }

        return text.Length == length || !char.IsAsciiDigit((char)text[length]);
    }
}
