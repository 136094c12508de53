namespace RestReplicas.Client.Patches;

/// <summary>The steps that a <see cref="PatchBuilder{T}"/> has collected.</summary>
internal sealed record TypedPatch(IReadOnlyList<PatchStep> Steps)
{
    public string Json => $"[{string.Join(',', Steps.SelectMany(step => step.Operations))}]";

    /// <summary>Returns a refusal that names the field; null if the refusal is not about a field.</summary>
    public ReplicaStoreException? Explain(ReplicaStoreException refusal)
    {
        var inBatch = refusal.Details?.OperationInBatchedPatch;
        if (refusal.Problem != "patch-conflict"
            || (inBatch ?? refusal.Operation) is not { } operation
            || Steps.SelectMany(step => step.Operations, (step, _) => step).ElementAtOrDefault(operation) is not { } failed)
        {
            return null;
        }

        var message = failed.IsPreparation
            ? $"The document lacks '{failed.Path}', and its type gives it no constant value but null. Nothing was changed. Set it first."
            : $"The patch does not fit '{failed.Path}'. {refusal.Message}";
        return refusal.With(message, inBatch is null ? failed.Call : refusal.Operation);
    }
}
