using RestReplicas.Model.Schemas;

namespace RestReplicas.Api.Errors;

// The problems of unique indexes and schemas.
public static partial class Problems
{
    public const string NotUniqueType = "not-unique";

    /// <param name="holder">The id of the document that has the value.</param>
    public static Problem NotUnique(string index, string holder) =>
        new(
            NotUniqueType,
            409,
            "Another document has that value.",
            $"The unique index '{index}' allows each value in only one document, so nothing was changed. "
            + "Choose another value, or first change or delete the document that has it.")
        {
            Index = index,
            Holder = holder,
        };

    public static Problem TooManyValues(string index) =>
        new(
            "too-many-values",
            422,
            "The write has too many values of unique indexes.",
            $"A document can have {UniqueDefinition.MaxValues} different values in the unique index '{index}'. "
            + $"In all indexes, the documents that a request writes can have {UniqueDefinition.MaxValuesInEntry}, "
            + $"and those that it replaces or deletes {UniqueDefinition.MaxFormerValuesInEntry}. "
            + "Nothing was changed. Split the document, or the batch.")
        {
            Index = index,
        };

    /// <summary>The documents that a collection already had break a new unique index, which is stored in the state <c>failed</c>.</summary>
    /// <param name="ids">Two documents with the same value, or one with too many.</param>
    public static Problem IndexFailed(string index, IReadOnlyList<string> ids) =>
        new(
            NotUniqueType,
            409,
            "The stored documents break the unique index.",
            (ids.Count > 1 ? "Two documents have the same value" : $"A document has more than {UniqueDefinition.MaxValues} values")
            + $", so the index '{index}' has failed, and enforces nothing. "
            + "Correct the documents, which 'ids' names if your key may read, and send the request again. "
            + "There may be more such documents.")
        {
            Outcome = Outcomes.Committed,
            Index = index,
            Holder = ids.Count > 1 ? ids[0] : null,
            Ids = ids,
        };

    public static Problem OtherDefinition() =>
        Refused(
            "A unique index with that name has another definition. "
            + "Create the new index under another name, and then delete the old one, so that the collection always has the constraint.");

    public static Problem SchemaViolation(IReadOnlyList<Violation> violations) =>
        new(
            "schema-violation",
            422,
            "The document does not fit the schema of its collection.",
            $"At {violations[0].Place}: {violations[0].Detail} Nothing was changed. Correct the values in 'errors'.")
        {
            Errors = [.. violations.Select(violation => new ErrorBody(violation.Place, violation.Detail))],
        };

    public static Problem TooCostlyToCheck() =>
        new(
            "too-large",
            413,
            "Checking the schema takes too much work.",
            "Nothing was written. Send smaller documents, or fewer in a batch; or simplify the schema, whose costly keywords are patterns, "
            + "uniqueItems and alternatives.");

    public static Problem InvalidSchema(SchemaError error) =>
        new("invalid-schema", 400, "The schema cannot be used.", $"At {error.Pointer}: {error.Detail} Nothing was changed.")
        {
            Errors = [new ErrorBody(error.Pointer, error.Detail)],
        };
}
