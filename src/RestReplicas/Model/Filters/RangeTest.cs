namespace RestReplicas.Model.Filters;

/// <summary>
/// Builds the test for less or greater, for filters in both forms. As a bound, a time of day is an instant, and a date is the whole day.
/// </summary>
internal static class RangeTest
{
    /// <param name="value">The keys that equal the bound.</param>
    /// <param name="relation">gt, gte, lt or lte.</param>
    public static ValueTest.InRanges Of(FieldPath path, KeyRange value, string relation, FilterRules rules, bool isFromUrl)
    {
        var time = ReadTime(Collations.Newest);
        var bound = path == FieldPath.UpdatedAt ? TimePeriod.Of(value).AsBound().Keys : time?.Keys ?? value;
        return new ValueTest.InRanges([bound.Beside(relation)], isComparison: !path.IsMetadata)
        {
            IsFromUrl = isFromUrl,
            Time = time,
            TimeWithoutZones = time ?? ReadTime(Collation.ShortOffsets),
            Days = path.IsMetadata ? null : StoredDays.Beside(value.From, relation, isFromUrl),
        };

        TimeBound? ReadTime(Collation collation) =>
            path.IsMetadata || rules.IsForUniqueIndex ? null : TimeBound.Read(path, value.From, rules.Zone, collation, isFromUrl);
    }
}
