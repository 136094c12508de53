using RestReplicas.Client;
using RestReplicas.Documents;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>Finds out whether the target accepts extended ids. It asks for each collection, which may be in another cluster.</summary>
/// <param name="mustKeep">Whether the user has asked to keep the ids. Otherwise they are from an export, and may be escaped.</param>
internal sealed class TargetIds(ReplicaStore store, bool mustKeep, InputIds inputIds, CancellationToken stop)
{
    /// <summary>No document has this version, because the log begins with an entry of a leader.</summary>
    private const string ImpossibleVersion = "1.1";

    private readonly Dictionary<string, bool> _accepts = [];

    /// <summary>Returns the id under which a document is stored.</summary>
    /// <exception cref="UserErrorException">The id must be kept, but the target refuses it.</exception>
    public async ValueTask<string?> Choose(string collection, string? id)
    {
        if (id is null || !ExtendedIds.Include(id))
        {
            return id;
        }

        if (!_accepts.TryGetValue(collection, out var accepts))
        {
            accepts = await Probe(collection);
            _accepts[collection] = accepts;
        }

        if (accepts)
        {
            return id;
        }

        if (mustKeep)
        {
            throw new UserErrorException(
                $"The cluster refuses ids such as {id}: they need cluster level 8, and Documents:ExtendedIds=true on all nodes. "
                + "See docs/build/documents.md before you set it. Without --keep-ids, such ids are escaped.");
        }

        // If the escaped id is too long, or belongs to another record, the id stays. The cluster's refusal then names the setting.
        var escaped = DocumentId.Escape(id);
        return DocumentId.IsValid(escaped) && !inputIds.Contains(collection, escaped) ? escaped : id;
    }

    /// <summary>Sends a put that cannot succeed. The leader checks its id before its condition.</summary>
    private async Task<bool> Probe(string collection)
    {
        var batch = store.CreateBatch();
        batch.Write("put", collection, $"@{Guid.NewGuid()}", "{}"u8, ImpossibleVersion);
        try
        {
            await batch.ExecuteAsync(cancellationToken: stop);
            throw new UnreachableException();
        }
        catch (ReplicaStoreException refusal) when (refusal.Problem is "invalid-batch" or "precondition-failed" or "schema-violation")
        {
            return refusal.Problem != "invalid-batch";
        }
    }
}
