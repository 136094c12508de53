using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Reads a document, changes it in the program, and writes it.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>
    /// Reads the document, changes it and writes it. Starts again if another client has written it meanwhile, so no change is lost or made
    /// twice. Changes only what the type can see: unknown fields at any depth, untouched values and the expiry stay.
    /// </summary>
    /// <param name="id">The id of an existing document.</param>
    /// <param name="change">Returns the new content for the current one. May be called several times.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidOperationException">
    /// The changed document could not be read, or it is unclear which element of a list an unknown field belongs to.
    /// </exception>
    public Task<Document<T>> UpdateAsync(string id, Func<T, T> change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (!DocumentIds.IsPossible(id))
        {
            return Task.FromException<Document<T>>(NoDocument(id, ifVersion: null));
        }

        var deadline = _store.Deadline();
        return _store.Updates.Run(PathOf(id), () => Update(id, change, deadline, cancellationToken), deadline, cancellationToken);
    }

    private static bool IsVersionConflict(ReplicaStoreException refusal) =>
        refusal is { StatusCode: HttpStatusCode.PreconditionFailed, Outcome: WriteOutcome.NotApplied };

    private async Task<Document<T>> Update(string id, Func<T, T> change, Deadline deadline, CancellationToken cancelled)
    {
        var stored = new StrongBox<ReadOnlyMemory<byte>>();
        var document = await GetExisting(id, ReadConsistency.Session, stored, deadline, cancelled).ConfigureAwait(false);
        var isConfirmed = false;
        while (true)
        {
            T changed;
            ReadOnlyMemory<byte> json;
            try
            {
                changed = change(document.Value);
                json = WriteUpdate(id, changed, stored.Value);
            }
            catch (Exception) when (!isConfirmed && !cancelled.IsCancellationRequested && !deadline.IsOver)
            {
                // Retry with the newest version, because the callback may have refused a stale version from a lagging node.
                var refused = document.Version;
                document = await GetNewest(id, stored, deadline, cancelled).ConfigureAwait(false);
                if (document.Version == refused)
                {
                    throw;
                }

                isConfirmed = true;
                continue;
            }

            try
            {
                var expires = document.ExpiresAt is { } end ? WireFormat.Write(end) : null;
                var put = Put(id, changed, document.Version, ifAbsent: false, idempotencyKey: null, expires, deadline, cancelled, json);
                return await put.ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (IsVersionConflict(refusal) && !deadline.IsOver)
            {
                // Ask for at least the version that the refusal names, because a cache may still have the old version.
                var newer = refusal.CurrentVersion is { } version ? ReadConsistency.AtLeast(version) : ReadConsistency.Session;
                document = await GetExisting(id, newer, stored, deadline, cancelled).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Reports a missing or unreadable document only if the newest version is missing or unreadable.</summary>
    private async Task<Document<T>> GetExisting(
        string id, ReadConsistency consistency, StrongBox<ReadOnlyMemory<byte>> stored, Deadline deadline, CancellationToken cancelled)
    {
        Document<T>? document;
        try
        {
            document = await Get(id, consistency, stored, deadline, cancelled).ConfigureAwait(false);
        }
        catch (UnreadableDocumentException)
        {
            document = null;
        }

        return document ?? await GetNewest(id, stored, deadline, cancelled).ConfigureAwait(false);
    }

    private async Task<Document<T>> GetNewest(
        string id, StrongBox<ReadOnlyMemory<byte>> stored, Deadline deadline, CancellationToken cancelled) =>
        await Get(id, ReadConsistency.Linearizable, stored, deadline, cancelled).ConfigureAwait(false)
        ?? throw NoDocument(id, ifVersion: null);
}
