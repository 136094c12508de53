using RestReplicas.Client;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>A document that the cluster does not store.</summary>
internal sealed record Refusal(Outgoing Document, string Reason)
{
    /// <summary>The document that has the same value in a unique index; null for other reasons.</summary>
    public (string Collection, string Id)? Holder { get; private init; }

    public bool IsBySchema { get; private init; }

    public static Refusal Of(Outgoing document, ReplicaStoreException error) => error.Details switch
    {
        { Type: "not-unique", Holder: { } holder, Index: var index } =>
            new(document, $"{holder} has the same value in the unique index {index}") { Holder = (document.Collection, holder) },
        { Type: "schema-violation", Errors: [_, ..] errors } =>
            new(document, $"it does not fit the schema. {string.Join(' ', errors.Select(e => $"At {e.Pointer}: {e.Detail}")).TrimEnd('.')}")
            {
                IsBySchema = true,
            },
        _ => new(document, error.Message.TrimEnd('.')),
    };
}
