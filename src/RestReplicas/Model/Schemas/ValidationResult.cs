namespace RestReplicas.Model.Schemas;

/// <summary>Whether a document fits a schema.</summary>
public abstract record ValidationResult
{
    private ValidationResult()
    {
    }

    public sealed record Valid : ValidationResult;

    /// <param name="Errors">At least one, and at most ten.</param>
    public sealed record Invalid(IReadOnlyList<SchemaError> Errors) : ValidationResult;

    /// <summary>The budget was spent before there was an answer.</summary>
    public sealed record TooCostly : ValidationResult;
}
