using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Filters;

/// <summary>What a <see cref="Filter.Field"/> asks of one value. A closed set.</summary>
public abstract record ValueTest
{
    /// <summary>Passes every value, but not a missing one.</summary>
    public static readonly ValueTest Exists = new InRanges([new([(byte)ValueKey.Kind.Null], KeyRange.All.To)]);

    /// <summary>Returns the same test for a state with a collation.</summary>
    public virtual ValueTest WithCollation(Collation collation) => this;

    /// <summary>The key of the value (<see cref="ValueKey"/>) is in one of some ranges.</summary>
    public sealed record InRanges : ValueTest
    {
        private readonly IReadOnlyList<KeyRange> _given;

        /// <param name="isComparison">See <see cref="IsComparison"/>.</param>
        public InRanges(IReadOnlyList<KeyRange> ranges, bool isComparison = false)
        {
            _given = ranges;
            IsComparison = isComparison;
            Ranges = KeyRange.Merge(isComparison ? ranges.Select(TimeSeparator.WithT) : ranges);
        }

        /// <summary>In ascending order, without overlaps.</summary>
        public IReadOnlyList<KeyRange> Ranges { get; }

        /// <summary>Whether this is a test for less or greater, which takes a space in a time for a T.</summary>
        public bool IsComparison { get; }

        /// <summary>Whether the bounds came in a URL, where a space before an offset is a <c>+</c> that was not encoded.</summary>
        public bool IsFromUrl { get; init; }

        /// <summary>Says which stored times are converted to instants. It is plain unless a bound is an instant.</summary>
        public Collation Collation { get; private init; }

        /// <summary>The bound of a comparison if it is a time, but not an instant; otherwise null.</summary>
        internal TimeBound? Time { get; init; }

        /// <summary>Like <see cref="Time"/>, at the level of release 1.0.2776, where a bound with a zone is no instant.</summary>
        internal TimeBound? TimeWithoutZones { get; init; }

        /// <summary>Null unless this is a comparison with a time of day.</summary>
        internal StoredDays? Days { get; init; }

        public override InRanges WithCollation(Collation collation)
        {
            List<KeyRange> ranges = [.. _given.Select(range => range.WithCollation(collation, IsFromUrl))];
            var hasInstant = !ranges.SequenceEqual(_given);
            if (collation < Collation.Unicode)
            {
                return hasInstant ? new InRanges(ranges, IsComparison) { Collation = collation } : WithoutZones();
            }

            if (!hasInstant && Days is null)
            {
                return this;
            }

            return new InRanges(Days?.Correct(ranges) ?? ranges, IsComparison)
            {
                Collation = hasInstant ? collation : Collation.Plain,
                Time = Time,
            };
        }

        /// <exception cref="RefusedQueryException">The bound cannot be compared with the value.</exception>
        public bool Include(ReadOnlySpan<byte> key)
        {
            var compared = Collation != Collation.Plain && InstantKey.MayBeTime(key) ? InstantKey.Of(key.ToArray(), Collation) : key;
            compared = Time is null ? compared : Time.Prepare(compared);
            return KeyRange.AnyContains(Ranges, IsComparison ? TimeSeparator.WithT(compared) : compared);
        }

        private InRanges WithoutZones() => Time is null && TimeWithoutZones is not null ? this with { Time = TimeWithoutZones } : this;
    }

    /// <summary>A test of texts that no range of keys can express, but that the keys of an index can be searched for.</summary>
    /// <param name="Text">What is looked for, in UTF-8.</param>
    public abstract record TextSearch(byte[] Text) : ValueTest
    {
        /// <param name="key">The key of a string.</param>
        public abstract bool Finds(ReadOnlySpan<byte> key);
    }

    /// <summary>A text has a part, or an array has one of some elements.</summary>
    /// <param name="Elements">Null if no array passes.</param>
    public sealed record Contains(byte[] Text, InRanges? Elements) : TextSearch(Text)
    {
        public override Contains WithCollation(Collation collation) => this with { Elements = Elements?.WithCollation(collation) };

        public override bool Finds(ReadOnlySpan<byte> key) => ValueKey.TextOf(key).IndexOf(Text) >= 0;
    }

    /// <summary>The folded text (<see cref="FoldedText"/>) has a folded part.</summary>
    public sealed record Resembles(byte[] Text) : TextSearch(Text)
    {
        public override bool Finds(ReadOnlySpan<byte> key) => FoldedText.Contains(ValueKey.TextOf(key), Text);
    }

    /// <summary>A text is the same value in a unique index that ignores case.</summary>
    /// <param name="Key">The key of the text as it was given.</param>
    public sealed record SameIgnoringCase(byte[] Key, Collation Collation) : TextSearch(CaselessKey.Of(Key, Collation))
    {
        public override SameIgnoringCase WithCollation(Collation collation) => collation == Collation ? this : new(Key, collation);

        public override bool Finds(ReadOnlySpan<byte> key) =>
            (key.Length == Text.Length || InstantKey.MayBeTime(key) || MayChangeLength(key))
            && CaselessKey.Of(key.ToArray(), Collation).AsSpan().SequenceEqual(Text);

        private bool MayChangeLength(ReadOnlySpan<byte> key) => key.Length <= Text.Length * CaselessKey.MaxGrowth && !Ascii.IsValid(key);
    }

    /// <summary>An array has so many elements.</summary>
    public sealed record Size(long Elements) : ValueTest;

    /// <summary>An element of an array meets a filter, whose paths begin at that element.</summary>
    /// <param name="NeedsFields">Whether only objects and arrays can be that element.</param>
    public sealed record AnyElement(Filter Filter, bool NeedsFields) : ValueTest
    {
        public override AnyElement WithCollation(Collation collation) => this with { Filter = Filter.WithCollation(collation) };
    }

    /// <summary>An array or an object equals one of some others.</summary>
    /// <param name="Canonical">Those, as <see cref="Json.CanonicalWriter"/> writes them.</param>
    /// <param name="Sizes">Their numbers of values and names, which rule out most values without a comparison.</param>
    internal sealed record OneOfContainers(HashSet<byte[]> Canonical, HashSet<int> Sizes) : ValueTest;

    /// <summary>A regular expression matches a text.</summary>
    internal sealed record Matches(Pattern Pattern) : ValueTest;
}
