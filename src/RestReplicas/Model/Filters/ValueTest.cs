using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Filters;

/// <summary>What a <see cref="Filter.Field"/> asks of one value. A closed set.</summary>
public abstract record ValueTest
{
    /// <summary>Passes every value, but not a missing one.</summary>
    public static readonly ValueTest Exists = new InRanges([new([(byte)ValueKey.Kind.Null], KeyRange.All.To)]);

    /// <summary>Returns the same test for a state that compares times as instants.</summary>
    public virtual ValueTest WithInstants(InstantForms forms) => this;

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

        /// <summary>The times that are compared as instants (<see cref="InstantKey"/>). None unless a bound is an instant.</summary>
        public InstantForms Instants { get; private init; }

        /// <summary>The bound of a comparison if it is a time, but not an instant; otherwise null.</summary>
        internal TimeBound? Time { get; init; }

        public override InRanges WithInstants(InstantForms forms)
        {
            List<KeyRange> ranges = [.. _given.Select(range => range.WithInstants(forms, IsFromUrl))];
            return ranges.SequenceEqual(_given) ? this : new InRanges(ranges, IsComparison) { Instants = forms };
        }

        /// <exception cref="RefusedQueryException">The bound cannot be compared with the value.</exception>
        public bool Include(ReadOnlySpan<byte> key)
        {
            var compared = Instants != InstantForms.None && InstantKey.MayBeTime(key) ? InstantKey.Of(key.ToArray(), Instants) : key;
            compared = Time is null ? compared : Time.Prepare(compared);
            return KeyRange.AnyContains(Ranges, IsComparison ? TimeSeparator.WithT(compared) : compared);
        }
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
        public override Contains WithInstants(InstantForms forms) => this with { Elements = Elements?.WithInstants(forms) };

        public override bool Finds(ReadOnlySpan<byte> key) => ValueKey.TextOf(key).IndexOf(Text) >= 0;
    }

    /// <summary>The folded text (<see cref="FoldedText"/>) has a folded part.</summary>
    public sealed record Resembles(byte[] Text) : TextSearch(Text)
    {
        public override bool Finds(ReadOnlySpan<byte> key) => FoldedText.Contains(ValueKey.TextOf(key), Text);
    }

    /// <summary>A text is the same value in a unique index that ignores case.</summary>
    /// <param name="Text">The result of <see cref="ValueKey.WithoutCase"/>.</param>
    public sealed record SameIgnoringCase(byte[] Text) : TextSearch(Text)
    {
        public override bool Finds(ReadOnlySpan<byte> key) =>
            (key.Length == Text.Length || InstantKey.MayBeTime(key))
            && ValueKey.WithoutCase(key.ToArray()).AsSpan().SequenceEqual(Text);
    }

    /// <summary>An array has so many elements.</summary>
    public sealed record Size(long Elements) : ValueTest;

    /// <summary>An element of an array meets a filter, whose paths begin at that element.</summary>
    /// <param name="NeedsFields">Whether only objects and arrays can be that element.</param>
    public sealed record AnyElement(Filter Filter, bool NeedsFields) : ValueTest
    {
        public override AnyElement WithInstants(InstantForms forms) => this with { Filter = Filter.WithInstants(forms) };
    }

    /// <summary>An array or an object equals one of some others.</summary>
    /// <param name="Canonical">Those, as <see cref="Json.CanonicalWriter"/> writes them.</param>
    /// <param name="Sizes">Their numbers of values and names, which rule out most values without a comparison.</param>
    internal sealed record OneOfContainers(HashSet<byte[]> Canonical, HashSet<int> Sizes) : ValueTest;

    /// <summary>A regular expression matches a text.</summary>
    internal sealed record Matches(Pattern Pattern) : ValueTest;
}
