using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches.Updates;

/// <summary>
/// The parts of an update that come before its operators. With them, a typed client brings a document into the form that its type writes,
/// in the same write.
/// </summary>
internal sealed record Preparation
{
    public const string FillOperator = "$fill";
    public const string RequireOperator = "$require";
    public const string InitialOperator = "$initial";

    public static readonly string[] Operators = [FillOperator, RequireOperator, InitialOperator];

    public static readonly Preparation None = new();

    /// <summary>The operations of a JSON Patch, which are all <see cref="PatchVerb.Fill"/>.</summary>
    public IReadOnlyList<PatchOperation> Fills { get; init; } = [];

    /// <summary>Has a conjunct for each filter that a stored document must meet after the fills; null if there are none.</summary>
    public JsonFilter? Required { get; init; }

    /// <summary>The object with which an upsert begins a new document; null for an empty one.</summary>
    public EditableValue? Initial { get; init; }

    /// <summary>Returns the document with the values that it lacked, or the error.</summary>
    /// <exception cref="WorkBudgetException">The fills take too much work.</exception>
    public (EditableValue? Filled, PatchError? Fault) Fill(EditableValue document, DocumentOptions limits, WorkBudget work)
    {
        var (filled, fault) = new JsonPatchApplier(limits.MaxBytes, limits.MaxDepth, work).Apply(document, Fills);
        if (filled is not { IsEdited: true })
        {
            return (filled, fault is null ? null : fault with { Operator = FillOperator });
        }

        work.Read(filled.Size);
        return (EditableValue.Of(filled.ToBytes()), null); // filters need the text
    }

    /// <summary>Returns the error for the first filter that a filled document does not meet; null if it meets all.</summary>
    /// <exception cref="WorkBudgetException">The filters take too much work.</exception>
    public PatchError? Check(EditableValue filled, Collation collation, WorkBudget work)
    {
        if (Required is null)
        {
            return null;
        }

        using var evaluator = new FilterEvaluator { Budget = work };
        var document = new ListedDocument(id: "", version: default, updatedAt: 0, filled.Text.Span);
        var filters = Required.Filter.WithCollation(collation).Conjuncts;
        var meetsAll = evaluator.MeetsAll(filters, document);
        work.Read(filled.Size);
        for (var number = 0; !meetsAll && number < filters.Count; number++)
        {
            var isMet = evaluator.MeetsAll([filters[number]], document);
            work.Read(filled.Size);
            if (!isMet)
            {
                return new(PatchErrorKind.TestFailed, number, $"{RequireOperator}/{number}") { Operator = RequireOperator };
            }
        }

        return null;
    }
}
