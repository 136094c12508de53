using RestReplicas.Documents.BulkChanges;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// Tells which values a patch stores. A migration excludes these values, so that it can be repeated, and no document needs to have their
/// kind yet.
/// </summary>
/// <param name="patch">Null for other changes.</param>
internal sealed class PatchedValues(BulkPatch? patch)
{
    /// <summary>A longer list is judged as a whole, because each value takes a search of the document.</summary>
    private const int MaxValues = 32;

    private static readonly StoredDocument Empty = new(Id: "", Version: default, UpdatedAt: 0, [.. "{}"u8]);

    private readonly Lazy<StoredDocument?> _patched =
        new(() => patch is null ? null : patch.Try(Empty) ?? Empty with { Body = patch.Patch.Constants() });

    /// <summary>Returns the test of an exclusion without the values that the patch stores.</summary>
    public ValueTest RemoveFrom(Filter.Field exclusion) => exclusion.Test switch
    {
        _ when exclusion.Path.IsMetadata || !IsStored(exclusion.Test, exclusion) => exclusion.Test,
        ValueTest.InRanges { Ranges.Count: <= MaxValues } values =>
            new ValueTest.InRanges([.. values.Ranges.Where(value => !IsStored(new ValueTest.InRanges([value]), exclusion))]),
        ValueTest.OneOfContainers { Canonical.Count: 1 } => new ValueTest.InRanges([]),
        _ => exclusion.Test,
    };

    private bool IsStored(ValueTest test, Filter.Field field) =>
        _patched.Value is { } patched && FilterEvaluator.Holds([field with { Test = test }], patched.ToListed());
}
