namespace RestReplicas.Client;

/// <summary>The totals of a numeric property. As in LINQ, nulls are left out.</summary>
/// <param name="Count">The number of values that are not null.</param>
/// <param name="Sum">Exact if a <see cref="decimal"/> holds all its digits.</param>
/// <param name="Min">Null if there is no value.</param>
/// <param name="Max">Null if there is no value.</param>
public sealed record Totals(long Count, decimal Sum, decimal? Min, decimal? Max)
{
    /// <summary>Null if there is no value.</summary>
    public decimal? Average => Count == 0 ? null : Sum / Count;

    internal static Totals None { get; } = new(Count: 0, Sum: 0, Min: null, Max: null);

    internal static Totals Of(decimal number) => new(Count: 1, number, number, number);

    internal Totals Add(Totals other) =>
        new(Count + other.Count, Sum + other.Sum, Enumerable.Min([Min, other.Min]), Enumerable.Max([Max, other.Max]));
}
