using System.Collections.Immutable;

namespace RestReplicas.Storage.Constraints;

/// <summary>The constraints of all collections in one state. It is immutable, and no member visits all collections.</summary>
internal sealed class ConstraintSet
{
    public static readonly ConstraintSet None = Of([]);

    private readonly ImmutableDictionary<string, CollectionConstraints> _collections;
    private readonly ImmutableHashSet<long> _enforced;
    private readonly ImmutableSortedDictionary<long, ConstraintRow> _checking;

    private ConstraintSet(
        ImmutableDictionary<string, CollectionConstraints> collections,
        ImmutableHashSet<long> enforced,
        ImmutableSortedDictionary<long, ConstraintRow> checking,
        object epoch)
    {
        _collections = collections;
        _enforced = enforced;
        _checking = checking;
        Epoch = epoch;
    }

    public bool IsEmpty => _collections.IsEmpty;

    /// <summary>The unique indexes whose documents are being checked, oldest first.</summary>
    public IEnumerable<ConstraintRow> Checking => _checking.Values;

    /// <summary>Two sets have the same epoch only if no unique index was deleted or has failed between them.</summary>
    public object Epoch { get; }

    public CollectionConstraints this[string collection] => _collections.GetValueOrDefault(collection, CollectionConstraints.None);

    /// <summary>Returns a set with an epoch of its own.</summary>
    public static ConstraintSet Of(IEnumerable<ConstraintRow> rows)
    {
        var empty = new ConstraintSet([], [], ImmutableSortedDictionary<long, ConstraintRow>.Empty, epoch: new());
        return rows.Aggregate(empty, (set, row) => set.With(row));
    }

    /// <summary>Whether the unique entries of the constraint with this number count.</summary>
    public bool IsEnforced(long number) => _enforced.Contains(number);

    /// <summary>Adds a constraint, instead of the one with its name. A unique index replaces only itself, or one that has failed.</summary>
    public ConstraintSet With(ConstraintRow row)
    {
        var collections = _collections.SetItem(row.Collection, this[row.Collection].With(row));
        return row switch
        {
            { Name: ConstraintChange.SchemaId } => new(collections, _enforced, _checking, Epoch),
            { State: ConstraintState.Failed } => WithoutEnforcing(row, collections),
            { State: ConstraintState.Checking } => new(collections, _enforced.Add(row.Number), _checking.SetItem(row.Number, row), Epoch),
            _ => new(collections, _enforced.Add(row.Number), _checking.Remove(row.Number), Epoch),
        };
    }

    public ConstraintSet Without(ConstraintRow row)
    {
        var rest = this[row.Collection].Without(row.Name);
        var isLast = rest is { Schema: 0, Indexes: [] };
        var collections = isLast ? _collections.Remove(row.Collection) : _collections.SetItem(row.Collection, rest);
        return row.Name == ConstraintChange.SchemaId ? new(collections, _enforced, _checking, Epoch) : WithoutEnforcing(row, collections);
    }

    private ConstraintSet WithoutEnforcing(ConstraintRow index, ImmutableDictionary<string, CollectionConstraints> collections) =>
        new(collections, _enforced.Remove(index.Number), _checking.Remove(index.Number), epoch: new());
}
