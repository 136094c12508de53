namespace RestReplicas.Model.Aggregations;

/// <summary>A field of a group in a response.</summary>
public enum GroupField
{
    By,
    Count,
    Sum,
    Min,
    Max,
    Avg,
}

/// <param name="Path">The number of the path among those of the groups, or of the numbers. A count has none.</param>
public readonly record struct GroupSort(GroupField Field, int Path, bool IsDescending);

/// <summary>Sorts groups by some of their fields, and then by their values.</summary>
public sealed class GroupOrder(GroupSort[] sorts) : IComparer<AggregationGroup>
{
    public static readonly GroupOrder ByValues = new([]);

    public int Compare(AggregationGroup? x, AggregationGroup? y)
    {
        foreach (var (field, path, isDescending) in sorts)
        {
            var order = field switch
            {
                GroupField.By => x!.KeyAt(path).SequenceCompareTo(y!.KeyAt(path)),
                GroupField.Count => x!.Count.CompareTo(y!.Count),
                _ => x!.Numbers[path].Compare(field, y!.Numbers[path]),
            };
            if (order != 0)
            {
                return isDescending ? -order : order;
            }
        }

        return x!.Key.SequenceCompareTo(y!.Key);
    }
}
