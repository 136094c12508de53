using System.Collections.Immutable;

namespace RestReplicas.Tests.ReferenceModel;

/// <param name="Version">The position of its write.</param>
internal sealed record Stored(string Version, SmallDocument Document, Expiry? Expiry, string? Author = null);

/// <summary>When a document expires.</summary>
/// <param name="At">To some seconds, if it is a length of life.</param>
/// <param name="From">The write with which its life began; null if a moment was given.</param>
internal sealed record Expiry(DateTimeOffset At, string? From, TimeSpan Life);

/// <summary>The indexes of the versions that an expiry hides.</summary>
internal sealed record ExpiredLife(long From, long Through)
{
    public bool Includes(long index) => From <= index && index <= Through;
}

/// <summary>A change whose condition is spelt out.</summary>
/// <param name="IfMatch">A version, or * for any; null: none.</param>
/// <param name="Expires">As it is sent; null: not at all.</param>
internal sealed record IntendedChange(Kind Kind, DocumentAt At, string? IfMatch, bool IfAbsent, int Value, string? Expires = null)
{
    /// <summary>What is put there again; null: a document of that value.</summary>
    public Stored? Former { get; init; }

    /// <summary>The result of an update, which keeps the document's expiry; null for other puts.</summary>
    public SmallDocument? Updated { get; init; }
}

/// <param name="Number">Of the change that is refused, from 0.</param>
/// <param name="Current">The version that was found, where the problem tells it.</param>
/// <param name="IsTaken">Whether the change required that there is no document.</param>
internal sealed record Refused(int Number, int Status, string Type, string? Current, bool IsTaken = false)
{
    /// <summary>If values are not unique: all conflicts, of which the problem names one.</summary>
    public IReadOnlyList<Clash> Clashes { get; init; } = [];

    /// <summary>The changes that the problem may name.</summary>
    public IEnumerable<int> Numbers => Clashes.Select(clash => clash.Number).Append(Number);
}

/// <param name="Kind">created, replaced or deleted.</param>
internal sealed record Changed(DocumentAt At, string Kind, Stored? Left);

/// <summary>What the feed tells of one position.</summary>
/// <param name="Emptied">The collection that was emptied there; null: none.</param>
/// <param name="Sent">The size of all that was written up to there, at most.</param>
internal sealed record Event(string Position, IReadOnlyList<Changed> Changes, string? Emptied, long Sent, string? Author);

/// <param name="Status">Of the change by itself.</param>
internal sealed record AppliedChange(Kind Kind, DocumentAt At, int Status, SmallDocument? Left);

/// <summary>
/// What the documents of the project promise of a store, said as plainly as it can be: one change after the other. A copy of it is a backup.
/// </summary>
/// <param name="Nodes">Tells the cluster's time, and who writes.</param>
internal sealed partial record ModelStore(WorldNodes Nodes)
{
    /// <summary>How long a key is known.</summary>
    public static readonly TimeSpan KeyLife = TimeSpan.FromHours(24);

    private ImmutableDictionary<DocumentAt, ImmutableList<(long Index, Stored? Stored)>> _states = ImmutableDictionary<DocumentAt, ImmutableList<(long, Stored?)>>.Empty;
    private ImmutableList<(long Index, string Collection)> _emptied = [];
    private ImmutableHashSet<(DocumentAt At, string Version)> _forgotten = [];
    private ImmutableList<(DateTimeOffset At, KeyedWrite Write)> _keys = [];

    /// <summary>For each id, the lives that have expired, the oldest first.</summary>
    private ImmutableDictionary<DocumentAt, ImmutableList<ExpiredLife>> _expired = [];

    /// <summary>For each id, the index from which an expiry hides its past: that of its last creation.</summary>
    private ImmutableDictionary<DocumentAt, long> _created = [];

    /// <summary>For each document, the index before which the feed has no content of it.</summary>
    private ImmutableDictionary<DocumentAt, long> _erased = [];

    /// <summary>The headers <c>Replica-At</c> and <c>Replica-Until</c> of changes of many documents.</summary>
    public ImmutableList<(string At, string Until)> Undoable { get; set; } = [];

    public ImmutableSortedDictionary<long, Event> Events { get; private set; } = ImmutableSortedDictionary<long, Event>.Empty;

    public ImmutableHashSet<DocumentAt> Indexes { get; set; } = [];

    /// <summary>Positions whose state can still be read: that before each of these entries.</summary>
    public ImmutableList<string> Moments { get; set; } = [];

    /// <summary>Requests for many documents that had a key.</summary>
    public ImmutableList<(DateTimeOffset At, BulkRequest Request)> Repeatable { get; set; } = [];

    public IEnumerable<string> Collections => _states.Keys.Concat(Indexes).Select(at => at.Collection).Union(Schemas.Keys);

    /// <summary>Up to here, all events are known: also those of rows that were removed in the background.</summary>
    public string Known { get; set; } = "0";

    /// <summary>The size of all that was written, at most.</summary>
    public long Sent { get; set; }

    public static long IndexOf(string position) => long.Parse(position.Split('.')[^1], CultureInfo.InvariantCulture);

    public long SentSince(string position) => Sent - Events.LastOrDefault(one => one.Key <= IndexOf(position)).Value?.Sent ?? Sent;

    /// <param name="before">Of the state before that entry.</param>
    public Stored? Find(DocumentAt at, long before = long.MaxValue)
    {
        var (index, stored) = StateBefore(at, before);
        var isPresent = before == long.MaxValue;
        var hasExpired = isPresent ? stored?.Expiry?.At <= Clock() : IsHiddenByExpiry(at, index);
        return hasExpired ? null : stored;
    }

    /// <summary>
    /// The version that an undo gives back. That includes one of a document that has expired since, unless the id was used again.
    /// </summary>
    public Stored? FindToUndo(DocumentAt at, long before)
    {
        var (index, stored) = StateBefore(at, before);
        var life = ExpiredOf(at).Find(life => life.Includes(index));
        var isUsedAgain = life is not null && StatesOf(at).Exists(state => state.Index > life.Through && state.Stored is not null);
        return isUsedAgain ? null : stored;
    }

    /// <summary>The index of the entry with which a client last wrote or deleted a document.</summary>
    /// <param name="former">One of its versions. Lives that began later and have expired do not count.</param>
    public long LastChange(DocumentAt at, Stored former)
    {
        var later = ExpiredOf(at).FindAll(life => life.From > IndexOf(former.Version));
        var written = StatesOf(at).FindLast(state => state.Stored is not null && !later.Exists(life => life.Includes(state.Index))).Index;
        if (ExpiredOf(at).Exists(life => life.Through == written))
        {
            return written;
        }

        var deletions = StatesOf(at).Select(state => state.Index)
            .Concat(_emptied.Where(emptied => emptied.Collection == at.Collection).Select(emptied => emptied.Index));
        return deletions.Where(index => index > written).DefaultIfEmpty(written).Min();
    }

    public IEnumerable<DocumentAt> DocumentsOf(string collection) =>
        _states.Keys.Where(at => at.Collection == collection).OrderBy(at => at.Id, StringComparer.Ordinal);

    /// <summary>All that may be shown of a document's past and present, the newest first.</summary>
    public IEnumerable<Stored> VersionsOf(DocumentAt at) =>
        from state in StatesOf(at).Reverse()
        where state.Stored is not null && !IsHiddenByExpiry(at, state.Index)
        where !_forgotten.Contains((at, state.Stored!.Version))
        select state.Stored;

    public void Forget(DocumentAt at, string position)
    {
        var present = Find(at);
        var former = StatesOf(at).Select(state => state.Stored).OfType<Stored>().Where(one => one != present);
        _forgotten = _forgotten.Union(former.Select(one => (at, one.Version)));
        _erased = _erased.SetItem(at, IndexOf(present?.Version ?? position));
    }

    /// <summary>Remembers the headers of a change of many documents.</summary>
    public void NoteUndoable(TestResponse answer)
    {
        Assert.Equal(answer["Replica-At"] is not null, answer["Replica-Until"] is not null);
        if (answer["Replica-Until"] is { } until)
        {
            Undoable = Undoable.Add((answer["Replica-At"]!, until));
        }
    }

    /// <summary>Whether the feed has lost the content of a change.</summary>
    public bool IsErased(Changed change) => change.Left is { } left && IsErased(change.At, left.Version);

    public bool IsErased(DocumentAt at, string position) => IndexOf(position) < _erased.GetValueOrDefault(at);

    /// <summary>Must be called when time has passed.</summary>
    public void NoteExpired()
    {
        foreach (var at in _states.Keys)
        {
            var (index, stored) = StateBefore(at, long.MaxValue);
            if (stored?.Expiry?.At <= Clock() && !ExpiredOf(at).Exists(life => life.Through == index))
            {
                _expired = _expired.SetItem(at, ExpiredOf(at).Add(new(_created[at], index)));
            }
        }
    }

    /// <summary>How many ids were ever used.</summary>
    public int IdsOf(string collection) => _states.Keys.Count(at => at.Collection == collection);

    /// <summary>A version that the document had before; null: none.</summary>
    public string? FindOld(DocumentAt at) => _states.TryGetValue(at, out var states) ? states.SkipLast(1).LastOrDefault(state => state.Stored is not null).Stored?.Version : null;

    public IEnumerable<(string Id, Stored Stored)> In(string collection, long before = long.MaxValue) => _states.Keys
        .Where(at => at.Collection == collection).OrderBy(at => at.Id, StringComparer.Ordinal)
        .Select(at => (at.Id, Stored: Find(at, before)!)).Where(item => item.Stored is not null);

    /// <summary>With those that are hidden, and still have a row.</summary>
    public int RowsOf(string collection) => _states.Count(pair => pair.Key.Collection == collection && pair.Value[^1].Stored is not null);

    /// <summary>Null: the key is not known, and can be used.</summary>
    public KeyedWrite? FindKey(string key) => _keys.LastOrDefault(known => known.Write.Key == key && known.At + KeyLife > Clock()).Write;

    /// <summary>An earlier use of a key, which may be forgotten; null: there was none.</summary>
    public KeyedWrite? FindKey(int back) => _keys.Count == 0 ? null : _keys[^(1 + (back % _keys.Count))].Write;

    public void Remember(KeyedWrite write) => _keys = _keys.Add((Clock(), write));

    /// <summary>Null: all can be done.</summary>
    public Refused? FindRefusal(IReadOnlyList<IntendedChange> changes) =>
        changes.Select(FindRefusal).FirstOrDefault(refused => refused is not null) ?? RefuseDuplicates(changes);

    public IReadOnlyList<AppliedChange> Apply(string position, IReadOnlyList<IntendedChange> changes)
    {
        var (changed, made) = (new List<Changed>(), new List<AppliedChange>());
        foreach (var (change, before) in changes.Select(change => (change, Find(change.At))).ToList())
        {
            var left = Leaves(change, before);
            var status = change.Kind == Kind.Delete ? 204 : before is null && change.Kind != Kind.Check ? 201 : 200;
            made.Add(new(change.Kind, change.At, status, left));
            if (change.Kind != Kind.Check)
            {
                var stored = left is null ? null : new Stored(position, left, ExpiryOf(change, position, before), Nodes.Author);
                if (status == 201 && !TryUndoExpiry(change))
                {
                    _created = _created.SetItem(change.At, IndexOf(position));
                }

                Add(change.At, position, stored);
                changed.Add(new(change.At, status switch { 201 => "created", 200 => "replaced", _ => "deleted" }, stored));
            }
        }

        foreach (var change in changed.Where(change => change.Left is not null))
        {
            Hold(change.At, change.Left!.Document);
        }

        AddFeedEvent(position, changed, null, Nodes.Author);
        return made;
    }

    /// <returns>How many documents there were.</returns>
    public int Empty(string position, string collection)
    {
        var count = In(collection).Count();
        _emptied = _emptied.Add((IndexOf(position), collection));
        if (count > 0)
        {
            AddFeedEvent(position, [], collection, Nodes.Author);
        }

        return count;
    }

    /// <summary>Whether a document had expired or was emptied before that position, and still had its row.</summary>
    public bool HasHiddenRow(DocumentAt at, string position)
    {
        var index = IndexOf(position);
        var state = StatesOf(at).FindLast(state => state.Index < index);
        return state.Stored is not null && IsHidden(at, state, index);
    }

    /// <summary>Notes that the row of a hidden document was removed, maybe before writes that the model has already.</summary>
    public void RemoveRow(DocumentAt at, string position)
    {
        var index = IndexOf(position);
        var before = StatesOf(at).FindLastIndex(state => state.Index < index);
        _states = _states.SetItem(at, StatesOf(at).Insert(before + 1, (index, null)));
    }

    public void AddFeedEvent(string position, IReadOnlyList<Changed> changes, string? emptied, string? author)
    {
        if (changes.Count > 0 || emptied is not null)
        {
            Events = Events.Add(IndexOf(position), new(position, changes, emptied, Sent, author));
        }
    }

    /// <summary>A restored document has its past again, without the version that expired.</summary>
    private bool TryUndoExpiry(IntendedChange change)
    {
        var at = change.At;
        if (change.Former is null || ExpiredOf(at) is not [.., var life])
        {
            return false;
        }

        var (index, last) = StatesOf(at).FindLast(state => state.Stored is not null);
        if (life.Through != index || !life.Includes(IndexOf(change.Former.Version)))
        {
            return false;
        }

        _expired = _expired.SetItem(at, ExpiredOf(at).Remove(life));
        _forgotten = _forgotten.Add((at, last!.Version));
        return true;
    }

    private ImmutableList<ExpiredLife> ExpiredOf(DocumentAt at) => _expired.GetValueOrDefault(at) ?? [];

    private DateTimeOffset Clock() => Nodes.Now;

    private ImmutableList<(long Index, Stored? Stored)> StatesOf(DocumentAt at) => _states.GetValueOrDefault(at) ?? [];

    /// <summary>The version before an entry, even if it has expired; null if there was none, or it is forgotten.</summary>
    private (long Index, Stored? Stored) StateBefore(DocumentAt at, long before)
    {
        var (index, stored) = StatesOf(at).FindLast(state => state.Index < before);
        var wasEmptied = _emptied.Exists(emptied => emptied.Collection == at.Collection && emptied.Index > index && emptied.Index < before);
        return (index, stored is null || wasEmptied || _forgotten.Contains((at, stored.Version)) ? null : stored);
    }

    private bool IsHiddenByExpiry(DocumentAt at, long index) => ExpiredOf(at).Exists(life => life.Includes(index));

    private bool IsHidden(DocumentAt at, (long Index, Stored? Stored) state, long before) =>
        state.Stored?.Expiry?.At <= Clock() || _emptied.Exists(emptied => emptied.Collection == at.Collection && emptied.Index > state.Index && emptied.Index < before);

    private void Add(DocumentAt at, string position, Stored? stored) => _states = _states.SetItem(at, (_states.GetValueOrDefault(at) ?? []).Add((IndexOf(position), stored)));

    private Refused? FindRefusal(IntendedChange change, int number)
    {
        var found = Find(change.At);
        var holds = change.IfAbsent ? found is null : change.IfMatch switch { null => true, "*" => found is not null, var version => found?.Version == version };
        return !holds ? new(number, 412, "precondition-failed", found?.Version, change.IfAbsent)
            : found is null && change.Kind is Kind.Merge or Kind.Operations or Kind.Delete ? new(number, 404, "not-found", null)
            : change.Kind == Kind.Operations && found!.Document.Patched(change.Kind, change.Value) is null ? new(number, 409, "patch-conflict", found.Version)
            : Leaves(change, found) is { } left && !Fits(change.At.Collection, left) ? new(number, 422, "schema-violation", null)
            : null;
    }

    private static SmallDocument? Leaves(IntendedChange change, Stored? before) => change.Kind switch
    {
        Kind.Put or Kind.Post => change.Updated ?? change.Former?.Document ?? SmallDocument.Of(change.Value),
        Kind.Merge or Kind.Operations => before!.Document.Patched(change.Kind, change.Value),
        _ => null,
    };

    /// <summary>A put without a time keeps the document, and a patch leaves the time as it is.</summary>
    private Expiry? ExpiryOf(IntendedChange change, string position, Stored? before) => change.Expires switch
    {
        null when change.Updated is not null => before?.Expiry,
        null => change.Kind is Kind.Merge or Kind.Operations ? before!.Expiry : change.Former?.Expiry,
        [.. var number, 'h'] => TimeSpan.FromHours(int.Parse(number, CultureInfo.InvariantCulture)) is var life ? new(Clock() + life, position, life) : null,
        "1d" => new(Clock() + TimeSpan.FromDays(1), position, TimeSpan.FromDays(1)),
        var moment => new(DateTimeOffset.Parse(moment, CultureInfo.InvariantCulture), null, default),
    };
}
