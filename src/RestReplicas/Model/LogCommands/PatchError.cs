namespace RestReplicas.Model.LogCommands;

/// <summary>Why a well-formed patch cannot be applied to the current document.</summary>
/// <param name="Operation">The zero-based index of the operation in a JSON Patch, or of the path in an update; else 0.</param>
/// <param name="Target">The path in the document, as given in the operation.</param>
public sealed record PatchError(PatchErrorKind Kind, int Operation, string Target)
{
    /// <summary>The operator of an update that failed, such as <c>$inc</c>; null for other errors.</summary>
    public string? Operator { get; init; }
}

/// <summary>The numbers are stored in log entries, and must not change.</summary>
public enum PatchErrorKind : byte
{
    /// <summary>The value differs from that of a <c>test</c> operation.</summary>
    TestFailed = 0,

    /// <summary>The object has no member of that name.</summary>
    NoSuchMember = 1,

    /// <summary>The path needs an array index: a number without leading zeros.</summary>
    NotAnIndex = 2,

    /// <summary>The index is beyond the end of the array.</summary>
    OutOfBounds = 3,

    /// <summary>The path leads through a value that is neither an object nor an array.</summary>
    NotAContainer = 4,

    /// <summary>A patch cannot remove the whole document.</summary>
    WholeDocument = 5,

    /// <summary>The result is not a JSON object.</summary>
    NotAnObject = 6,

    /// <summary>The result exceeds the maximum size of a document.</summary>
    TooLarge = 7,

    /// <summary>The result exceeds the maximum depth of a document.</summary>
    TooDeep = 8,

    /// <summary>The value to increment is not a number. <see cref="PatchErrorCodec"/> does not store this number.</summary>
    NotANumber = 9,

    /// <summary>The value to increment, or the sum, is too long. <see cref="PatchErrorCodec"/> does not store this number.</summary>
    NumberTooLong = 10,

    /// <summary>An update needs an array. <see cref="PatchErrorCodec"/> does not store this number.</summary>
    NotAnArray = 11,

    /// <summary>No element meets the condition of a <c>$</c>. <see cref="PatchErrorCodec"/> does not store this number.</summary>
    NoMatchingElement = 12,

    /// <summary>A path of a <c>$rename</c> leads into an array. <see cref="PatchErrorCodec"/> does not store this number.</summary>
    InsideArray = 13,

    /// <summary>Two array filters lead to one value. <see cref="PatchErrorCodec"/> does not store this number.</summary>
    Overlap = 14,
}
