using RestReplicas.Common.Credentials;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Api.Access;

/// <summary>Keeps the revoked keys out of the <see cref="KeyRing"/>, and reads the list beside <c>Access:KeysFile</c>.</summary>
public sealed class RevocationSources(AccessOptions access, RevokedKeys revoked, KeyRing ring, AccessLog log)
{
    /// <summary>Must be called before the node starts.</summary>
    public void Load()
    {
        Refresh();
        ring.Revoke(revoked.All);
        revoked.Grown = hashes =>
        {
            if (ring.Revoke(hashes) is { Count: > 0 } changes)
            {
                _ = Task.Run(() => log.Changed(changes));
            }
        };
    }

    /// <summary>Reads the list again. Returns the error in it; null if there is none.</summary>
    public string? Refresh()
    {
        if (access.KeysFile is not { } keysFile)
        {
            return null;
        }

        var (hashes, problem) = RevocationList.Read(RevocationList.Beside(keysFile));
        revoked.Add(hashes);
        return problem;
    }
}
