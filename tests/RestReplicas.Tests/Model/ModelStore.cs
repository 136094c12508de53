using System.Collections.Immutable;

namespace RestReplicas.Tests.Model;

/// <param name="Version">The position of its write.</param>
internal sealed record Stored(string Version, SmallDocument Document, Expiry? Expiry);

/// <summary>When a document expires.</summary>
/// <param name="At">To some seconds, if it is a length of life.</param>
/// <param name="From">The write with which its life began; null if a moment was given.</param>
internal sealed record Expiry(DateTimeOffset At, string? From, TimeSpan Life);

/// <summary>A change whose condition is spelt out.</summary>
/// <param name="IfMatch">A version, or * for any; null: none.</param>
/// <param name="Expires">As it is sent; null: not at all.</param>
internal sealed record Meant(Kind Kind, DocumentAt At, string? IfMatch, bool IfAbsent, int Value, string? Expires = null)
{
    /// <summary>What is put there again; null: a document of that value.</summary>
    public Stored? Former { get; init; }
}

/// <param name="Number">Of the change that is refused, from 0.</param>
/// <param name="Current">The version that was found, where the problem tells it.</param>
/// <param name="IsTaken">Whether the change required that there is no document.</param>
internal sealed record Refused(int Number, int Status, string Type, string? Current, bool IsTaken = false);

/// <param name="Kind">created, replaced or deleted.</param>
internal sealed record Changed(DocumentAt At, string Kind, Stored? Left);

/// <summary>What the feed tells of one position.</summary>
/// <param name="Emptied">The collection that was emptied there; null: none.</param>
/// <param name="Sent">The size of all that was written up to there, at most.</param>
internal sealed record Event(string Position, IReadOnlyList<Changed> Changes, string? Emptied, long Sent);

/// <param name="Status">Of the change by itself.</param>
internal sealed record Made(Kind Kind, DocumentAt At, int Status, SmallDocument? Left);

/// <summary>
/// What the documents of the project promise of a store, said as plainly as it can be: one change after the other. A copy of it is a backup.
/// </summary>
/// <param name="Clock">The cluster's.</param>
internal sealed record ModelStore(Func<DateTimeOffset> Clock)
{
    /// <summary>How long a key is known.</summary>
    public static readonly TimeSpan KeyLife = TimeSpan.FromHours(24);

    private ImmutableDictionary<DocumentAt, ImmutableList<(long Index, Stored? Stored)>> _states = ImmutableDictionary<DocumentAt, ImmutableList<(long, Stored?)>>.Empty;
    private ImmutableList<(long Index, string Collection)> _emptied = [];
    private ImmutableHashSet<(DocumentAt At, string Version)> _forgotten = [];
    private ImmutableList<(DateTimeOffset At, KeyedWrite Write)> _keys = [];

    public ImmutableSortedDictionary<long, Event> Events { get; private set; } = ImmutableSortedDictionary<long, Event>.Empty;

    public ImmutableHashSet<DocumentAt> Indexes { get; set; } = [];

    /// <summary>Positions whose state can still be read: that before each of these entries.</summary>
    public ImmutableList<string> Moments { get; set; } = [];

    /// <summary>Requests for many documents that had a key.</summary>
    public ImmutableList<(DateTimeOffset At, ManyRequest Request)> Repeatable { get; set; } = [];

    public IEnumerable<string> Collections => _states.Keys.Concat(Indexes).Select(at => at.Collection).Distinct();

    /// <summary>Up to here, all events are known: also those of rows that were removed in the background.</summary>
    public string Known { get; set; } = "0";

    /// <summary>The size of all that was written, at most.</summary>
    public long Sent { get; set; }

    public static long IndexOf(string position) => long.Parse(position.Split('.')[^1], CultureInfo.InvariantCulture);

    public long SentSince(string position) => Sent - Events.LastOrDefault(one => one.Key <= IndexOf(position)).Value?.Sent ?? Sent;

    /// <param name="before">Of the state before that entry.</param>
    public Stored? Find(DocumentAt at, long before = long.MaxValue) =>
        (_states.GetValueOrDefault(at) ?? []).FindLast(state => state.Index < before) is { Stored: { } stored } state
            && !IsHidden(at, state, before) && !_forgotten.Contains((at, stored.Version)) ? stored : null;

    /// <summary>All that may be shown of a document's past and present, the newest first.</summary>
    public IEnumerable<Stored> VersionsOf(DocumentAt at) =>
        (_states.GetValueOrDefault(at) ?? []).Select(state => state.Stored).OfType<Stored>().Where(one => !(one.Expiry?.At <= Clock()) && !_forgotten.Contains((at, one.Version))).Reverse();

    public void Forget(DocumentAt at) => _forgotten = _forgotten.Union(VersionsOf(at).Where(one => one != Find(at)).Select(one => (at, one.Version)));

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
    public Refused? Refuse(IReadOnlyList<Meant> changes) => changes.Select(Refuse).FirstOrDefault(refused => refused is not null);

    public IReadOnlyList<Made> Make(string position, IReadOnlyList<Meant> changes)
    {
        var (changed, made) = (new List<Changed>(), new List<Made>());
        foreach (var (change, before) in changes.Select(change => (change, Find(change.At))).ToList())
        {
            var left = Leaves(change, before);
            var status = change.Kind == Kind.Delete ? 204 : before is null && change.Kind != Kind.Check ? 201 : 200;
            made.Add(new(change.Kind, change.At, status, left));
            if (change.Kind != Kind.Check)
            {
                var stored = left is null ? null : new Stored(position, left, ExpiryOf(change, position, before));
                Add(change.At, position, stored);
                changed.Add(new(change.At, status switch { 201 => "created", 200 => "replaced", _ => "deleted" }, stored));
            }
        }

        Tell(position, changed, null);
        return made;
    }

    /// <returns>How many documents there were.</returns>
    public int Empty(string position, string collection, bool keepsIndexes)
    {
        var count = In(collection).Count();
        _emptied = _emptied.Add((IndexOf(position), collection));
        Indexes = keepsIndexes ? Indexes : Indexes.Except(Indexes.Where(index => index.Collection == collection));
        if (count > 0)
        {
            Tell(position, [], collection);
        }

        return count;
    }

    /// <summary>The row of a hidden document was removed. Returns false if there was none at that position.</summary>
    public bool Remove(string position, DocumentAt at)
    {
        var (index, states) = (IndexOf(position), _states.GetValueOrDefault(at) ?? []);
        var before = states.FindLastIndex(state => state.Index < index);
        if (before < 0 || states[before].Stored is null || !IsHidden(at, states[before], index))
        {
            return false;
        }

        _states = _states.SetItem(at, states.Insert(before + 1, (index, null)));
        return true;
    }

    public void Tell(string position, IReadOnlyList<Changed> changes, string? emptied)
    {
        if (changes.Count > 0 || emptied is not null)
        {
            Events = Events.Add(IndexOf(position), new(position, changes, emptied, Sent));
        }
    }

    private bool IsHidden(DocumentAt at, (long Index, Stored? Stored) state, long before) =>
        state.Stored?.Expiry?.At <= Clock() || _emptied.Exists(emptied => emptied.Collection == at.Collection && emptied.Index > state.Index && emptied.Index < before);

    private void Add(DocumentAt at, string position, Stored? stored) => _states = _states.SetItem(at, (_states.GetValueOrDefault(at) ?? []).Add((IndexOf(position), stored)));

    private Refused? Refuse(Meant change, int number)
    {
        var found = Find(change.At);
        var holds = change.IfAbsent ? found is null : change.IfMatch switch { null => true, "*" => found is not null, var version => found?.Version == version };
        return !holds ? new(number, 412, "precondition-failed", found?.Version, change.IfAbsent)
            : found is null && change.Kind is Kind.Merge or Kind.Operations or Kind.Delete ? new(number, 404, "not-found", null)
            : change.Kind == Kind.Operations && found!.Document.Patched(change.Kind, change.Value) is null ? new(number, 409, "patch-conflict", found.Version)
            : null;
    }

    private static SmallDocument? Leaves(Meant change, Stored? before) => change.Kind switch
    {
        Kind.Put or Kind.Post => change.Former?.Document ?? SmallDocument.Of(change.Value),
        Kind.Merge or Kind.Operations => before!.Document.Patched(change.Kind, change.Value),
        _ => null,
    };

    /// <summary>A put without a time keeps the document, and a patch leaves the time as it is.</summary>
    private Expiry? ExpiryOf(Meant change, string position, Stored? before) => change.Expires switch
    {
        null => change.Kind is Kind.Merge or Kind.Operations ? before!.Expiry : change.Former?.Expiry,
        [.. var number, 'h'] => TimeSpan.FromHours(int.Parse(number, CultureInfo.InvariantCulture)) is var life ? new(Clock() + life, position, life) : null,
        "1d" => new(Clock() + TimeSpan.FromDays(1), position, TimeSpan.FromDays(1)),
        var moment => new(DateTimeOffset.Parse(moment, CultureInfo.InvariantCulture), null, default),
    };
}
