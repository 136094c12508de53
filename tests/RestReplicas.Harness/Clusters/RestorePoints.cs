using RestReplicas.Client;

namespace RestReplicas.Harness.Clusters;

/// <summary>Times for reads of the history and for restores.</summary>
internal static class RestorePoints
{
    /// <summary>
    /// Returns a time at which the history has all earlier writes and no later ones. The test's own clock cannot give such a time: it may
    /// differ from the log's, and writes can share its millisecond.
    /// </summary>
    public static async Task<DateTimeOffset> CreateRestorePoint(this ReplicaStore store)
    {
        var markers = store.Collection<JsonElement>("restore-points");
        var id = $"{Guid.NewGuid():N}";

        // The state before a batch is a restore point at any rate of writes.
        await store.CreateBatch().Put(markers, id, JsonElement.Parse("{}")).ExecuteAsync(cancellationToken: Cancelled);
        var marker = await markers.VersionsAsync(id, Cancelled).SingleAsync(Cancelled);
        var time = marker.UpdatedAt!.Value.AddMilliseconds(1);

        // This read waits until the log has reached the time, so no later write gets an earlier one.
        await markers.GetAsync(id, ReadConsistency.AsOf(time), Cancelled);
        return time;
    }
}
