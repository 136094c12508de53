namespace RestReplicas.Client.Subscriptions;

/// <summary>The document that stores a subscription's progress.</summary>
internal sealed class ProgressDocument(ReplicaStore store, SubscriptionSettings settings)
{
    private readonly ReplicaCollection<Progress> _documents =
        store.Collection(settings.Options.Collection, ProgressFormat.Default.Progress);

    /// <summary>Returns the newest version; null for a new subscription.</summary>
    public async Task<Document<Progress>?> Read(CancellationToken cancelled)
    {
        var stored = await _documents.GetAsync(settings.ProgressId, ReadConsistency.Linearizable, cancelled).ConfigureAwait(false);
        if (stored is not null && Sending.Position.Parse(stored.Value.Position ?? "") is null)
        {
            throw new InvalidDataException(
                $"The document '{settings.ProgressId}' in '{_documents.Name}' has no valid position. Delete it to begin again.");
        }

        return stored;
    }

    /// <param name="version">The version to replace; null if there must be none.</param>
    public ReplicaBatch Write(ReplicaBatch batch, Progress progress, string? version) => version is null
        ? batch.Add(_documents, settings.ProgressId, progress)
        : batch.Put(_documents, settings.ProgressId, progress, version);
}
