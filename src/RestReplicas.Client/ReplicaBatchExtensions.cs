using RestReplicas.Client.Patches;

namespace RestReplicas.Client;

/// <summary>Adds patches that the compiler checks to a <see cref="ReplicaBatch"/>.</summary>
public static class ReplicaBatchExtensions
{
    /// <summary>Changes properties of a document.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="patch">The changes: <c>patch =&gt; patch.Increment(p =&gt; p.Sold, 1)</c>.</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    public static ReplicaBatch Patch<T>(
        this ReplicaBatch batch, ReplicaCollection<T> collection, string id, Action<PatchBuilder<T>> patch, string? ifVersion = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(collection);
        var steps = PatchBuilder<T>.Build(patch, collection.Format);
        return batch.AddPatch(collection.Name, () => new PatchAttempt(id, steps, ifVersion));
    }
}
