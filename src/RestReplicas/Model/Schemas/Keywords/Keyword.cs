using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>A compiled keyword, or several that only have a meaning together.</summary>
/// <param name="appliesTo">The types that the keyword checks. Values of other types fit.</param>
internal abstract class Keyword(JsonTypes appliesTo)
{
    public JsonTypes AppliesTo { get; } = appliesTo;

    /// <summary>The schemas that are applied to the value itself, not to a part of it.</summary>
    public virtual IEnumerable<SchemaNode> InPlaceSchemas => [];

    /// <summary>Returns whether the value fits. If it does not and the evaluation explains, the keyword reports why.</summary>
    public abstract bool Check(Evaluation run, int value);
}
