using RestReplicas.Api.Errors;
using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas;

namespace RestReplicas.Api.Constraints;

/// <summary>Counts the documents of a page that do not fit a schema, and keeps the errors of the first ones.</summary>
internal sealed class ValidationTally(CompiledSchema schema) : IAggregation
{
    private const int MaxExamples = 10;

    private static readonly SchemaError TooCostly = new("#", "Checking the document takes too much work, so a write would be refused.");

    public long Checked { get; private set; }

    public long Invalid { get; private set; }

    public List<InvalidDocumentBody> Examples { get; } = [];

    /// <summary>The approximate size of the examples in a response.</summary>
    public long Bytes => Examples.SelectMany(example => example.Errors).Sum(error => error.Place.Length + error.Detail.Length);

    public bool Add(in ListedDocument document, WorkBudget budget)
    {
        // Each document has the budget of a write, so that both have the same result.
        var work = new WorkBudget(CompiledSchema.DefaultBudget);
        var result = schema.Validate(document.Body.ToArray(), work);
        budget.Spend(work.Units - work.Remaining);
        Checked++;
        if (result is ValidationResult.Valid)
        {
            return true;
        }

        Invalid++;
        if (Examples.Count < MaxExamples)
        {
            var errors = result is ValidationResult.Invalid invalid ? invalid.Errors : [TooCostly];
            Examples.Add(new(document.Id, [.. errors.Select(error => new ErrorBody(error.Pointer, error.Detail))]));
        }

        return true;
    }
}
