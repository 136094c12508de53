namespace RestReplicas.Client.Patches;

/// <summary>A typed patch or update of one document, which may need several requests if the document has an earlier form.</summary>
internal interface IAttempt
{
    /// <summary>Writes the fields of a batch's operation, apart from <c>op</c> and <c>collection</c>.</summary>
    void WriteOperation(Utf8JsonWriter json);

    /// <summary>Prepares the next request after a refusal, and returns null. If the refusal is final, returns the call's error.</summary>
    Task<ReplicaStoreException?> Adapt(ReplicaStoreException refusal, CancellationToken cancelled);
}
