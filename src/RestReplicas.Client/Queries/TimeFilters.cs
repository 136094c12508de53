namespace RestReplicas.Client.Queries;

/// <summary>
/// Makes the cluster compare a <see cref="DateTime"/> as C# does, which ignores its kind. The serializer writes <c>Z</c>, an offset or
/// nothing after the time. The cluster compares a bound that has one as an instant, and other bounds as texts. Neither is right for all
/// three forms, so the kind of the given time tells which ones to expect.
/// </summary>
internal static class TimeFilters
{
    /// <summary>Returns the time without an offset, and as an instant.</summary>
    public static DateTime[] EqualTimes(DateTime time) =>
        [WithoutOffset(time), time.Kind == DateTimeKind.Local ? time : AsUtc(time)];

    /// <summary>Returns an equivalent comparison that also holds at its bound, whatever follows the stored time.</summary>
    public static (Relation Relation, DateTime Bound) Exact(Relation relation, DateTime time)
    {
        var isBelowTime = relation is Relation.GreaterOrEqual or Relation.Less;
        var isLowerBound = relation is Relation.GreaterOrEqual or Relation.Greater;
        if (time == (isBelowTime ? DateTime.MinValue : DateTime.MaxValue))
        {
            return (relation, isBelowTime ? WithoutOffset(time) : AsUtc(time));
        }

        // The comparison divides the times between these two ticks. A text sorts before the same time with a suffix, so it is the bound
        // above; an instant sorts after the same time without one, so it is the bound below.
        var above = isBelowTime ? time : time.AddTicks(1);
        var below = above.AddTicks(-1);
        return IsComparedAsText(above)
            ? (isLowerBound ? Relation.GreaterOrEqual : Relation.Less, WithoutOffset(above))
            : (isLowerBound ? Relation.Greater : Relation.LessOrEqual, AsUtc(below));
    }

    /// <summary>
    /// Texts are right for stored local times, and instants for times in UTC, because <c>Z</c> sorts after the decimals of a second.
    /// </summary>
    private static bool IsComparedAsText(DateTime bound) => bound.Kind switch
    {
        DateTimeKind.Local => TimeZoneInfo.Local.GetUtcOffset(bound) != TimeSpan.Zero,
        DateTimeKind.Unspecified => bound.Ticks % TimeSpan.TicksPerSecond == 0,
        _ => false,
    };

    private static DateTime AsUtc(DateTime time) => DateTime.SpecifyKind(time, DateTimeKind.Utc);

    private static DateTime WithoutOffset(DateTime time) => DateTime.SpecifyKind(time, DateTimeKind.Unspecified);
}
