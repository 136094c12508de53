using NodaTime;

namespace RestReplicas.Model.Filters;

/// <summary>The limits of a filter, and how its paths and values are read.</summary>
/// <param name="IsForUniqueIndex">
/// Whether nodes evaluate the filter when they apply entries, so that its meaning must never change. Its ranges compare dates as plain
/// strings, and in the form of a URL it does not look into arrays. Conditions whose meaning or work is not fixed are refused.
/// </param>
public sealed record FilterRules(int MaxConditions, int MaxDepth, bool IsForUniqueIndex)
{
    /// <summary>The maximum number of values in all lists of <c>$in</c> and <c>$nin</c>.</summary>
    public const int MaxValues = 10_000;

    public static readonly FilterRules OfQuery = new(MaxConditions: 1000, MaxDepth: 32, IsForUniqueIndex: false);

    /// <summary>
    /// The rules for the filter of a new unique index. Responses and exports contain this filter, and JSON libraries take only 64 levels by
    /// default.
    /// </summary>
    public static readonly FilterRules OfUniqueIndex = new(MaxConditions: 16, MaxDepth: 8, IsForUniqueIndex: true);

    public static readonly FilterRules OfStoredIndex = OfUniqueIndex with { IsStored = true };

    /// <summary>The zone of the bounds that have no offset; null to compare them with stored times as those are written.</summary>
    public DateTimeZone? Zone { get; init; }

    private bool IsStored { get; init; }

    /// <summary>Returns a path as a request must write it. A stored path may have a backslash before any character.</summary>
    internal string Normalize(string path) => IsStored ? FieldPath.WithoutNeedlessEscapes(path) : path;
}
