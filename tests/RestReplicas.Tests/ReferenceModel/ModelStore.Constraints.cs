using System.Collections.Immutable;

namespace RestReplicas.Tests.ReferenceModel;

// Unique indexes and schemas.
internal sealed partial record ModelStore
{
    /// <summary>For each value of an index, the document that was last written with it. No other document can have it.</summary>
    private ImmutableDictionary<(DocumentAt Index, string Value), string> _lastHolders = [];

    /// <summary>They are in <see cref="Indexes"/>, too.</summary>
    public ImmutableDictionary<DocumentAt, DefinedIndex> UniqueIndexes { get; private set; } = [];

    public ImmutableDictionary<string, SchemaConstraint> Schemas { get; set; } = [];

    public bool HasRule(string collection) => Schemas.ContainsKey(collection) || EnforcedIn(collection).Any();

    public bool Fits(string collection, SmallDocument document) => Schemas.GetValueOrDefault(collection)?.Fits(document) ?? true;

    public bool HasDuplicates(string collection, UniqueConstraint rule)
    {
        var values = In(collection).SelectMany(item => rule.ValuesOf(item.Stored.Document).Distinct());
        return values.CountBy(value => value).Any(count => count.Value > 1);
    }

    /// <summary>Returns false if the stored documents break the index.</summary>
    public bool Define(DocumentAt index, UniqueConstraint rule)
    {
        var hasFailed = HasDuplicates(index.Collection, rule);
        Indexes = Indexes.Add(index);
        UniqueIndexes = UniqueIndexes.SetItem(index, new(rule, hasFailed));
        foreach (var (id, stored) in In(index.Collection))
        {
            Hold(new(index.Collection, id), stored.Document);
        }

        return !hasFailed;
    }

    public void DeleteIndex(DocumentAt index)
    {
        Indexes = Indexes.Remove(index);
        UniqueIndexes = UniqueIndexes.Remove(index);
    }

    /// <summary>Returns the other documents that hold a value of a document.</summary>
    public IEnumerable<Clash> ClashesOf(DocumentAt at, SmallDocument document) =>
        from index in EnforcedIn(at.Collection)
        from value in index.Rule.ValuesOf(document)
        let id = _lastHolders.GetValueOrDefault((index.At, value), at.Id)
        where id != at.Id && Find(at with { Id = id }) is { } holder && index.Rule.ValuesOf(holder.Document).Contains(value)
        select new Clash($"by-{index.At.Id}", id);

    /// <summary>Returns the document that a change would leave; null if it leaves none.</summary>
    public SmallDocument? ResultOf(IntendedChange change) => Leaves(change, Find(change.At));

    /// <summary>Returns those of some puts that need no other values than each other's, if one batch could write them together.</summary>
    public List<IntendedChange> FindExchanges(IEnumerable<IntendedChange> puts)
    {
        var rest = puts.ToDictionary(put => put, put => ClashesOf(put.At, ResultOf(put)!).Select(clash => clash.Holder).ToList());
        var ids = rest.Keys.Select(put => put.At.Id).ToHashSet();
        while (rest.FirstOrDefault(put => !put.Value.TrueForAll(ids.Contains)).Key is { } blocked)
        {
            rest.Remove(blocked);
            ids.Remove(blocked.At.Id);
        }

        return RefuseDuplicates([.. rest.Keys]) is null ? [.. rest.Keys] : [];
    }

    private IEnumerable<(DocumentAt At, UniqueConstraint Rule)> EnforcedIn(string collection) =>
        from index in UniqueIndexes
        where index.Key.Collection == collection && !index.Value.HasFailed
        select (index.Key, index.Value.Rule);

    /// <summary>Every written document passes here, so no state has two holders of a value.</summary>
    private void Hold(DocumentAt at, SmallDocument document)
    {
        Assert.Equal([], ClashesOf(at, document).Select(clash => $"{at} has a value of {clash.Holder} in {clash.Index}"));
        foreach (var (index, rule) in EnforcedIn(at.Collection))
        {
            _lastHolders = _lastHolders.SetItems(rule.ValuesOf(document).Select(value => KeyValuePair.Create((index, value), at.Id)));
        }
    }

    /// <summary>Judges changes by the state after all of them. Returns null if no value has two holders then.</summary>
    private Refused? RefuseDuplicates(IReadOnlyList<IntendedChange> changes)
    {
        var changed = changes.Where(change => change.Kind != Kind.Check).Select(change => change.At).ToHashSet();
        var written = changes.Select((change, i) => (Number: i, change.At, Left: ResultOf(change)!)).Where(one => one.Left is not null);
        var withStored =
            from one in written
            from clash in ClashesOf(one.At, one.Left)
            where !changed.Contains(one.At with { Id = clash.Holder })
            select clash with { Number = one.Number };
        var amongWritten =
            from one in written
            from other in written
            where one.Number != other.Number && one.At.Collection == other.At.Collection
            from index in EnforcedIn(one.At.Collection)
            where index.Rule.HaveCommonValue(one.Left, other.Left)
            select new Clash($"by-{index.At.Id}", other.At.Id, one.Number);
        List<Clash> clashes = [.. withStored, .. amongWritten];
        return clashes is [] ? null : new Refused(clashes[0].Number, 409, "not-unique", Current: null) { Clashes = clashes };
    }
}
