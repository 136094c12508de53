using RestReplicas.Documents.Patches.Updates;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches;

/// <summary>Says why a patch or an update does not fit a document.</summary>
internal static class PatchErrorText
{
    public static string Of(PatchError error) => error.Operator switch
    {
        null => OfPatch(error.Kind),
        Preparation.RequireOperator => $"The document does not meet the filter at position {error.Operation} of $require.",
        _ => $"{error.Operator} cannot change '{error.Target}'. {OfUpdate(error.Kind)}",
    };

    private static string OfUpdate(PatchErrorKind kind) => kind switch
    {
        PatchErrorKind.NotAContainer =>
            "The path leads into a value that has no fields, such as null, or into an array without a position, $ or $[].",
        PatchErrorKind.NotANumber => "The value is not a number: $set it to a number first.",
        PatchErrorKind.NotAnArray => "The document has no array where the operator, $ or $[] needs one: $set it to an array first.",
        PatchErrorKind.NoMatchingElement => "No element of the array meets the filter's condition, so $ stands for none.",
        PatchErrorKind.InsideArray => "The path leads into an array. There, $set the new field and $unset the old one.",
        PatchErrorKind.Overlap => "Another path changes the same value, because an element meets both of their array filters.",
        _ => OfPatch(kind),
    };

    private static string OfPatch(PatchErrorKind kind) => kind switch
    {
        PatchErrorKind.TestFailed => "The value at the path differs from the tested one, or an increment would pass its limit.",
        PatchErrorKind.NoSuchMember => "There is no such field.",
        PatchErrorKind.NotAnIndex => "The path leads into an array, so it needs an index: 0, 1, 2, without leading zeros.",
        PatchErrorKind.OutOfBounds => "The array has no such element.",
        PatchErrorKind.NotAContainer => "The path leads into a value that is neither an object nor an array.",
        PatchErrorKind.WholeDocument => "A patch cannot remove the document. DELETE does.",
        PatchErrorKind.NotANumber => "Only a number or a missing field can be incremented: 'replace' the value with a number first.",
        PatchErrorKind.NumberTooLong =>
            $"The number or the result has more than {ExactNumber.MaxAddedDigits} digits before or after the point, when written out.",
        PatchErrorKind.NotAnObject => "A document is a JSON object.",
        PatchErrorKind.TooLarge => "The document would exceed Documents:MaxBytes, or the batch Documents:MaxBatchBytes.",
        _ => "The document would have more levels than Documents:MaxDepth allows.",
    };
}
