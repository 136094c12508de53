using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Documents;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Api.Cluster;

/// <summary>A revocation of API keys. It needs no idempotency key, because repeating it changes nothing.</summary>
/// <param name="Own">The key of the request.</param>
internal sealed record RevocationRequest(
    KeysToRevoke Keys, ApiKey Own, INodeView Node, KeyRing Ring, RevokedKeys Revoked, WriteConditions Conditions) : WriteRequest(Conditions)
{
    /// <summary>Each node has all revoked keys in memory, and each takes a file beside the backups.</summary>
    public const int MaxRevokedKeys = 100_000;

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve)
    {
        var entry = Keys.Name is null ? null : Ring.EntryOf(Keys.Name);
        var ofName = entry?.Hashes().Skip(Keys.Previous == true ? 1 : 0) ?? [];
        var hashes = ofName.Union(Keys.Hashes ?? []).ToList();
        return FindRefusal(hashes) is { } refusal
            ? new(refusal)
            : writer.Write(attempt, hashes.ConvertAll(hash => new Change.RevokeKey(hash)));
    }

    public override WriteResponse Answer(WriteResponse result) => result;

    private WriteResult? FindRefusal(List<string> hashes)
    {
        if (!Node.Status.Leads)
        {
            return new WriteResult.NotLeader();
        }

        if (hashes is [])
        {
            var which = Keys.Previous == true ? "previous key" : "key";
            return new DocumentRefusal.Unclear("name", $"The leader has no {which} with the name '{Keys.Name}'. Nothing was changed.");
        }

        if (hashes.Contains(Own.Hash))
        {
            return new DocumentRefusal.NotReady("A request cannot revoke its own key. Send it with another key that has all four scopes.");
        }

        return Revoked.Stored.Count + hashes.Count > MaxRevokedKeys
            ? new DocumentRefusal.NotReady(
                $"At most {MaxRevokedKeys} keys can be revoked. Remove the key from the nodes' keys files instead.")
            : null;
    }
}
