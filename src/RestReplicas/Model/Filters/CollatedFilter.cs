using RestReplicas.Model.Values;

namespace RestReplicas.Model.Filters;

/// <summary>A filter that is converted once for each collation, because it is applied to many documents.</summary>
public sealed class CollatedFilter(Filter filter)
{
    private readonly Filter?[] _converted = new Filter?[Collations.All.Length];

    /// <inheritdoc cref="Filter.WithCollation"/>
    public Filter this[Collation collation] => _converted[(int)collation] ??= filter.WithCollation(collation);
}
