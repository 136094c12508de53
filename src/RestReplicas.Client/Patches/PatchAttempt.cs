namespace RestReplicas.Client.Patches;

/// <summary>
/// Chooses the variants of a typed patch for one document. It learns only from refusals, which the cluster keeps under their idempotency
/// keys. So a repeated call sends the same requests again, and ends with the first call's outcome.
/// </summary>
/// <param name="ifVersion">The program's condition.</param>
internal sealed class PatchAttempt(string id, IReadOnlyList<PatchStep> steps, string? ifVersion) : IAttempt
{
    private readonly int[] _chosen = new int[steps.Count];

    /// <summary>The version that the document had when the earlier variants were refused.</summary>
    private string? _examined;

    public string Id => id;

    public string Json => PatchVariant.ToJson(Variants);

    public string? IfVersion => NeedsExaminedVersion ? _examined : ifVersion;

    private bool NeedsExaminedVersion => ifVersion is null or "*" && Variants.Any(variant => variant.Overwrites);

    private IEnumerable<PatchVariant> Variants => steps.Select((step, index) => step.Variants[_chosen[index]]);

    public void WriteOperation(Utf8JsonWriter json)
    {
        json.WriteString("id", id);
        if (IfVersion is { } version)
        {
            json.WriteString("ifMatch", version);
        }

        json.WritePropertyName("patch");
        json.WriteRawValue(Json, skipInputValidation: true);
    }

    public Task<ReplicaStoreException?> Adapt(ReplicaStoreException refusal, CancellationToken cancelled) =>
        Task.FromResult(TryAdapt(refusal) ? null : Explain(refusal) ?? refusal);

    /// <summary>Chooses other variants after a refusal. Returns false if the refusal is final.</summary>
    private bool TryAdapt(ReplicaStoreException refusal)
    {
        var failed = FindFailedStep(refusal);
        var isOutdated = failed is null
            ? refusal.StatusCode == HttpStatusCode.PreconditionFailed && NeedsExaminedVersion
            : _examined is not null && _examined != refusal.CurrentVersion;
        if (isOutdated)
        {
            Array.Clear(_chosen);
            _examined = null;
            return true;
        }

        if (failed is not { } index || _chosen[index] == steps[index].Variants.Count - 1)
        {
            return false;
        }

        _examined = refusal.CurrentVersion;
        _chosen[index]++;
        return true;
    }

    /// <summary>Returns a final refusal that names the field; null if the refusal is not about a field.</summary>
    private ReplicaStoreException? Explain(ReplicaStoreException refusal)
    {
        if (FindFailedStep(refusal) is not { } index)
        {
            return null;
        }

        var step = steps[index];
        var message = step.IsPreparation
            ? $"The document lacks '{step.Path}', and its type gives it no constant value but null. Nothing was changed. Set it first."
            : $"The patch does not fit '{step.Path}'. {refusal.Message}";
        return refusal.With(message, refusal.Details!.OperationInBatchedPatch is null ? step.Call : refusal.Operation);
    }

    private int? FindFailedStep(ReplicaStoreException refusal)
    {
        if (refusal.Problem != "patch-conflict" || (refusal.Details!.OperationInBatchedPatch ?? refusal.Operation) is not { } operation)
        {
            return null;
        }

        return Variants.SelectMany((variant, step) => variant.Operations.Select(_ => (int?)step)).ElementAtOrDefault(operation);
    }
}
