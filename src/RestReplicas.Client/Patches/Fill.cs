using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Patches;

/// <summary>The operation with which the leader stores a field under its own name, before a change that needs the field.</summary>
/// <param name="Value">The JSON for a missing field; null to leave it missing.</param>
internal sealed record Fill(StoredMember Field, string? Value)
{
    /// <summary>Whether a stored null is removed, because operators can start from a missing field but not from null.</summary>
    public bool DropsNull { get; init; }

    public bool IsNeeded => Value is not null || Field.OtherPointer is not null || DropsNull;

    /// <summary>The documents that the operation changes.</summary>
    public Condition Documents => Or(
        And(Field.IsRespelled, Not(FieldTest.Exists(Field.Path))),
        Value is null ? False : Field.IsMissing,
        DropsNull ? Field.IsNull : False);

    public string Json
    {
        get
        {
            var from = Field.OtherPointer is { } other ? $",\"from\":{JsonText.Quote(other)}" : "";
            var value = Value is null ? "" : $",\"value\":{Value}";
            var dropNull = DropsNull ? ",\"dropNull\":true" : "";
            return $$"""{"op":"fill","path":{{JsonText.Quote(Field.Pointer)}}{{from}}{{value}}{{dropNull}}}""";
        }
    }
}
