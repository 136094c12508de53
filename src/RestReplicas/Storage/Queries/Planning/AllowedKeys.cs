using RestReplicas.Model.Json;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Queries.Planning;

/// <summary>
/// Translates filters into the keys of an index: each document that meets a filter has an entry whose key, at the given path, is in the
/// returned ranges. These are in ascending order. Null stands for all keys.
/// </summary>
/// <param name="collation">The collation of the index's keys.</param>
/// <param name="isConverting">Whether it still has keys of an earlier collation.</param>
/// <param name="isFlat">See <see cref="LocalIndex.IsFlat"/>.</param>
/// <param name="budget">Once it is spent, further conditions allow all keys, which is slower to read but never wrong.</param>
internal sealed partial class AllowedKeys(Collation collation, bool isConverting, bool isFlat, WorkBudget budget)
{
    /// <summary>The work for all indexes of one query. It covers the most values of a query for 20 paths.</summary>
    public const long MaxWork = 20L * FilterRules.MaxValues * RangeCost;

    private const int RangeCost = 500;
    private const int DaysCost = 10 * RangeCost;

    private static readonly KeyRange Missing = KeyRange.Of([(byte)ValueKey.Kind.Missing]);
    private static readonly KeyRange InArray = KeyRange.Of(ValueKey.InArray);
    private static readonly KeyRange WholeArray = KeyRange.Of([(byte)ValueKey.Kind.Array]);
    private static readonly KeyRange WholeObject = KeyRange.Of([(byte)ValueKey.Kind.Object]);
    private static readonly KeyRange ManyMembers = KeyRange.Of(ValueKey.ManyMembers);
    private static readonly KeyRange Texts = KeyRange.OfType(ValueKey.Kind.String);

    /// <summary>The ranges of ids that the filter allows.</summary>
    public static IReadOnlyList<KeyRange>? OfIds(Filter filter, WorkBudget budget) =>
        new AllowedKeys(Collation.Plain, isConverting: false, isFlat: true, budget).At(FieldPath.Id, filter) is { } ids
            ? KeyRange.Intersect(ids, [Texts])
            : null;

    /// <summary>Whether the values that a condition tests are those that an index has for a path.</summary>
    public static bool Covers(FieldPath indexed, Filter.Field field) => indexed switch
    {
        { IsFolded: true } => false,
        _ when field.Path.IsEach => field.Path.Equals(indexed),
        { IsEach: true, EndsWithEach: false } when indexed.PositionAt(indexed.ArrayAt!.Value) is not null => false,
        _ => field.Path.Equals(indexed.Plain),
    };

    /// <summary>Whether the index may have the key "missing" for a value that the condition finds inside an array.</summary>
    public bool MayHide(FieldPath indexed, Filter.Field field) => indexed.IsEach
        ? CrossesUnseenArrays(indexed.Array, field) || CrossesUnseenArrays(indexed.InElement, field)
        : CrossesUnseenArrays(indexed, field);

    public IReadOnlyList<KeyRange>? At(FieldPath indexed, Filter filter)
    {
        var ranges = budget.IsSpent ? null : Translate(indexed, filter);
        budget.Spend((long)(ranges?.Count ?? 0) * RangeCost);
        return ranges;
    }

    /// <summary>Whether the filter asks for one element of the array that the path leads into.</summary>
    public static bool IsOnElementsOf(FieldPath indexed, Filter filter) =>
        indexed.IsEach && filter is Filter.Field { Test: ValueTest.AnyElement } field && field.Path.Equals(indexed.Array);

    /// <summary>Whether all ranges are single keys, so that few documents are likely to have them.</summary>
    public static bool AreSingle(IReadOnlyList<KeyRange>? ranges) => ranges?.All(range => range.IsPoint) == true;

    private static IEnumerable<KeyRange> AsMembers(IEnumerable<KeyRange> ranges) =>
        [.. ranges.Select(range => range.OfMembers()), ManyMembers];

    private static bool Contain(IEnumerable<KeyRange> ranges, KeyRange key) => ranges.Any(range => range.Contains(key.From));

    private bool CrossesUnseenArrays(FieldPath path, Filter.Field field) => field.CrossesArrays && path.Names.Count > 1 && !isFlat;

    private IReadOnlyList<KeyRange>? Translate(FieldPath indexed, Filter filter) => filter switch
    {
        Filter.AllOf(var parts) => OfAll(indexed, parts),
        Filter.AnyOf(var parts) => OfAny(indexed, parts),
        Filter.Negation(Filter.Field field) when ReferenceEquals(field.Test, ValueTest.Exists) =>
            (indexed.IsEach ? field.Path.Equals(indexed.Array) : Covers(indexed, field)) ? NoValue(indexed) : null,
        Filter.Negation(var part) when !indexed.IsEach && indexed != FieldPath.Id =>
            CertainAt(indexed, part) is [_, ..] excluded ? KeyRange.Subtract([KeyRange.All], excluded) : null,
        Filter.Field { Test: ValueTest.AnyElement element } field when IsOnElementsOf(indexed, field) => OfElement(indexed, field, element),
        Filter.Field field when Covers(indexed, field) => OfField(indexed, field) is { } keys ? KeyRange.Cut(keys) : null,
        _ => null,
    };

    /// <summary>The ranges of an array's elements are not intersected, because each condition may hold for another element.</summary>
    private IReadOnlyList<KeyRange>? OfAll(FieldPath indexed, IReadOnlyList<Filter> parts)
    {
        var each = parts.Select(part => At(indexed, part)).OfType<IReadOnlyList<KeyRange>>().ToList();
        return each switch
        {
            [] => null,
            _ when indexed.IsEach => each.Find(AreSingle) ?? each[0],
            _ => each.OrderBy(ranges => ranges.Count).Aggregate(KeyRange.Intersect), // so that a long list is read once
        };
    }

    private IReadOnlyList<KeyRange>? OfAny(FieldPath indexed, IReadOnlyList<Filter> parts)
    {
        var all = new List<KeyRange>();
        foreach (var part in parts)
        {
            if (At(indexed, part) is not { } ranges)
            {
                return null;
            }

            all.AddRange(ranges);
        }

        return KeyRange.Merge(all);
    }

    private IReadOnlyList<KeyRange>? OfElement(FieldPath indexed, Filter.Field field, ValueTest.AnyElement element) =>
        At(indexed.InElement, element.Filter) is { } inElement
            ? KeyRange.Cut([.. AsMembers(inElement), .. IfHidden(indexed.Array, field)])
            : null;

    private IEnumerable<KeyRange>? OfField(FieldPath indexed, Filter.Field field)
    {
        if (field.Test is ValueTest.Contains contains && indexed.EndsWithEach)
        {
            var members = contains.Elements is { } elements ? Stored(indexed, elements) : [Texts];
            return [Texts, .. AsMembers(members), .. IfHidden(indexed.Array, field)];
        }

        if (Passing(indexed, field.Test) is not { } values)
        {
            return null;
        }

        if (!indexed.IsEach)
        {
            return OfOneValue(indexed, field, values);
        }

        if (!indexed.EndsWithEach)
        {
            var withoutElements = IfHidden(indexed.Array, field, passesMissing: Contain(values, Missing));
            return [.. AsMembers(OfOneValue(indexed.InElement, field, values)), .. withoutElements];
        }

        var ofArrays = Contain(values, WholeArray) ? [KeyRange.OfType(ValueKey.Kind.Array)] : field.TriesElements ? AsMembers(values) : [];
        return [.. values, .. ofArrays, .. IfHidden(indexed.Array, field, passesMissing: Contain(values, Missing))];
    }

    /// <summary>An index has one key for a whole array, so those documents are read if the condition looks at elements.</summary>
    private IEnumerable<KeyRange> OfOneValue(FieldPath path, Filter.Field field, IReadOnlyList<KeyRange> values) =>
        [.. values, .. field.TriesElements ? [WholeArray] : (KeyRange[])[], .. IfHidden(path, field, Contain(values, Missing))];

    /// <summary>The keys that may meet a condition although the path leads to no value.</summary>
    private KeyRange[] IfHidden(FieldPath path, Filter.Field field, bool passesMissing = false)
    {
        if (passesMissing || CrossesUnseenArrays(path, field))
        {
            return NoValue(path);
        }

        return field.CrossesArrays && MarksArrays(path) ? [InArray] : [];
    }

    private KeyRange[] NoValue(FieldPath path) => MarksArrays(path) ? [Missing, InArray] : [Missing];

    private bool MarksArrays(FieldPath path) => collation >= Collation.Unicode && ArrayCrossing.IsPossible(path);

    /// <summary>The keys of the values that may pass a test.</summary>
    private IReadOnlyList<KeyRange>? Passing(FieldPath indexed, ValueTest test) => test switch
    {
        ValueTest.InRanges ranges => Stored(indexed, ranges),
        ValueTest.Matches { Pattern.Prefix: [_, ..] prefix } =>
            Stored(indexed, new ValueTest.InRanges([KeyRange.WithPrefix(ValueKey.OfString(prefix))])),
        ValueTest.Size or ValueTest.AnyElement => [WholeArray],
        ValueTest.OneOfContainers => [WholeArray, WholeObject],
        _ => null,
    };

    /// <summary>
    /// An index stores a time as an instant, or as its text until the index is converted. If the test may compare the other form, the
    /// ranges are extended by a day (<see cref="InstantKey.WithDays"/>).
    /// </summary>
    private IReadOnlyList<KeyRange> Stored(FieldPath indexed, ValueTest.InRanges test)
    {
        var ranges = test.IsComparison ? [.. test.Ranges.SelectMany(TimeSeparator.WithSpaces)] : test.Ranges;
        if (HasSameForm(indexed, test))
        {
            return ranges;
        }

        return [.. ranges.SelectMany(range => range.IsPoint && !isConverting ? [range] : WithDays(range)), .. PeriodAtBound(test)];
    }

    /// <summary>The keys of a bound's day or month, unless they all pass or all fail. Those that are no times follow the period.</summary>
    private static KeyRange[] PeriodAtBound(ValueTest.InRanges test) =>
        test is { Time: LocalTimeBound { Keys: var period }, Ranges: [var range] }
        && (range.From.AsSpan().SequenceEqual(period.To) || range.To.AsSpan().SequenceEqual(period.To))
            ? [period]
            : [];

    private bool HasSameForm(FieldPath indexed, ValueTest.InRanges test) =>
        test.Time is not LocalTimeBound
        && (collation == Collation.Plain || indexed.IsMetadata || (test.Collation != Collation.Plain && !isConverting));

    private IEnumerable<KeyRange> WithDays(KeyRange range)
    {
        budget.Spend(DaysCost);
        return InstantKey.WithDays(range);
    }
}
