using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.BulkChanges;

/// <summary>A condition that can hold only because no stored value is of its kind.</summary>
/// <param name="Field">
/// The field, with its path from the root of the document. Only a comparison keeps its test, so that other conditions are equal if they
/// need the same searches.
/// </param>
/// <param name="Kinds">The kinds of the condition's values. One of them is enough.</param>
internal sealed record GuardedCondition(Filter.Field Field, ValueKinds Kinds, bool IsNegated, bool HoldsIfMissing)
{
    private static readonly byte[][] CapitalBooleans = [ValueKey.OfString("True"u8), ValueKey.OfString("False"u8)];

    /// <summary>The path of the outermost array whose elements the condition is about; otherwise its own.</summary>
    public FieldPath Outermost { get; private init; } = Field.Path.Plain;

    /// <summary>Whether the condition is a <c>$ne</c> or a <c>$nin</c>.</summary>
    public bool IsExclusion { get; private init; }

    /// <summary>Whether the condition tests for less or greater.</summary>
    public bool IsComparison { get; private init; }

    /// <summary>Whether it excludes the string that Python puts into a URL for a Boolean.</summary>
    public bool HasCapitalBoolean { get; private init; }

    /// <summary>The kinds that its values spell, as <c>"TRUE"</c>, <c>"2"</c> and <c>1</c> do.</summary>
    public ValueKinds Spelt { get; private init; }

    /// <summary>The filter for documents that have a value of such a kind; null if there is none.</summary>
    public Filter? HavingSpeltKind => (Spelt & ~Kinds) == ValueKinds.None || Field.Path.IsMetadata
        ? null
        : KindClassifier.Having(Field, Spelt & ~Kinds);

    /// <summary>The filter for documents that have the field.</summary>
    public Filter.Field HavingField => Field with { Test = ValueTest.Exists, TriesElements = false };

    /// <summary>The filter for documents that have a value of the condition's kind.</summary>
    public Filter HavingKind => KindClassifier.Having(Field, Kinds);

    /// <summary>The filter for documents with a value of another kind, for which the condition holds; null if there can be none.</summary>
    public Filter? HavingOtherKind
    {
        get
        {
            // An array is judged by its elements, so an empty one fits every kind, as null does.
            var others = ValueKinds.All & ~Kinds & ~ValueKinds.Array;
            if (Field.Path.IsMetadata || Kinds == ValueKinds.None || others == ValueKinds.None)
            {
                return null;
            }

            if (IsNegated)
            {
                return KindClassifier.Having(Field, others);
            }

            // Less and greater compare within a type, and only strings have two kinds.
            var comparesStrings = Field.Test is ValueTest.InRanges { IsComparison: true } && Kinds is ValueKinds.Time or ValueKinds.Text;
            return comparesStrings ? Filter.All([Field, KindClassifier.Having(Field, others & ValueKinds.String)]) : null;
        }
    }

    /// <summary>Whether the patch itself stores all excluded values that have a kind.</summary>
    private bool IsStoredByPatch { get; init; }

    public static IEnumerable<GuardedCondition> In(Filter filter, PatchedValues patched) =>
        In(filter, isNegated: false, above: [], patched)
            .Select(condition => condition.IsStoredByPatch ? condition with { Kinds = ValueKinds.None } : condition)
            .Where(condition => condition.HoldsIfMissing || condition.HavingOtherKind is not null);

    /// <summary>Whether a filter asks for values, instead of only excluding some.</summary>
    public static bool Narrows(Filter filter) => filter switch
    {
        Filter.AllOf(var parts) => parts.Any(Narrows),
        Filter.AnyOf(var parts) => parts.All(Narrows),
        Filter.Field { Test: ValueTest.AnyElement element } => Narrows(element.Filter),
        Filter.Field field => field.Test != ValueTest.Exists,
        _ => false,
    };

    /// <summary>Returns the kind of the value in a document that meets <see cref="HavingOtherKind"/>.</summary>
    public ValueKinds KindIn(StoredDocument document)
    {
        ValueKinds[] kinds = [ValueKinds.Boolean, ValueKinds.Number, ValueKinds.Text, ValueKinds.Time, ValueKinds.Object];
        return kinds.First(kind => FilterEvaluator.Holds([KindClassifier.Having(Field, kind)], document.ToListed()));
    }

    /// <param name="above">The names that lead to the array whose elements the filter is about.</param>
    private static IEnumerable<GuardedCondition> In(Filter filter, bool isNegated, IReadOnlyList<string> above, PatchedValues patched) =>
        filter switch
        {
            Filter.AllOf(var parts) => parts.SelectMany(part => In(part, isNegated, above, patched)),
            Filter.AnyOf(var parts) when isNegated => InExclusions(parts, above, patched),
            Filter.AnyOf(var parts) => parts.SelectMany(part => In(part, isNegated, above, patched)),
            Filter.Negation(var part) => In(part, !isNegated, above, patched),
            Filter.Field { Test: ValueTest.AnyElement element } field =>
                In(element.Filter, isNegated, [.. above, .. field.Path.Names], patched)
                    .Select(inner => inner with { Outermost = field.Inside(above).Path.Plain })
                    .Prepend(Of(field, isNegated, above, patched)),
            Filter.Field field => [Of(field, isNegated, above, patched)],
            _ => [],
        };

    /// <summary>The values that are excluded from one field are one condition, although <c>$nin</c> may take several tests.</summary>
    private static IEnumerable<GuardedCondition> InExclusions(
        IReadOnlyList<Filter> parts, IReadOnlyList<string> above, PatchedValues patched)
    {
        var byIsValue = parts.ToLookup(part => part is Filter.Field { Test: not ValueTest.AnyElement });
        var ofValues =
            from Filter.Field field in byIsValue[true]
            group Of(field, isNegated: true, above, patched) by field.Path into same
            select same.First() with
            {
                Kinds = KindClassifier.Union(same.Select(condition => condition.Kinds)),
                Spelt = KindClassifier.Union(same.Select(condition => condition.Spelt)),
                HoldsIfMissing = same.All(condition => condition.HoldsIfMissing),
                IsExclusion = same.All(condition => condition.IsExclusion),
                IsComparison = same.Any(condition => condition.IsComparison),
                IsStoredByPatch = same.All(condition => condition.IsStoredByPatch),
            };
        return ofValues.Concat(byIsValue[false].SelectMany(part => In(part, isNegated: true, above, patched)));
    }

    private static GuardedCondition Of(Filter.Field field, bool isNegated, IReadOnlyList<string> above, PatchedValues patched)
    {
        var fromRoot = field.Inside(above);
        var canBeMissing = field.Path.Names.Count > 0 || field.Path == FieldPath.UpdatedBy;
        var passesMissing = field.Test is ValueTest.InRanges ranges && ranges.Include([(byte)ValueKey.Kind.Missing]);
        var needsTest = !isNegated && field.Test is ValueTest.InRanges { IsComparison: true };
        var isExclusion = isNegated && (AsPoints(field.Test) is not null || field.Test is ValueTest.OneOfContainers);
        var unstored = isExclusion ? patched.RemoveFrom(fromRoot) : field.Test;
        var points = AsPoints(unstored);
        var judged = needsTest ? fromRoot : fromRoot with { Test = ValueTest.Exists };
        return new(judged, KindClassifier.Of(field.Test), isNegated, HoldsIfMissing: canBeMissing && passesMissing != isNegated)
        {
            IsExclusion = isExclusion,
            IsComparison = field.Test is ValueTest.InRanges { IsComparison: true },
            IsStoredByPatch = KindClassifier.Of(unstored) == ValueKinds.None,
            Spelt = KindClassifier.Union(points?.Ranges.Select(KindClassifier.SpeltBy) ?? []),
            HasCapitalBoolean = points is not null && CapitalBooleans.Any(key => points.Include(key)),
        };
    }

    private static ValueTest.InRanges? AsPoints(ValueTest test) =>
        test is ValueTest.InRanges listed && listed.Ranges.All(range => range.IsPoint) ? listed : null;
}
