using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Cluster;

/// <summary>OpenAPI documentation of the routes of <see cref="RevocationHandler"/>.</summary>
public static class RevocationDocs
{
    private const string Hash = "5d0e6f1c9b7a4e3d8c2b1a0f9e8d7c6b5a4f3e2d1c0b9a8f7e6d5c4b3a2f1e0d";

    public static readonly RouteDocs Get = new(
        "getRevocations", "List the revoked API keys", "The hashes of the keys that this node refuses, whatever its settings say.")
    {
        Responses =
            [new(200, "The hashes.", $$$"""{"stored":["{{{Hash}}}"],"local":[],"valid":{"shop":["9a93ab"]}}""", typeof(RevocationsBody))],
    };

    public static readonly RouteDocs Post = new(
        "revokeKeys",
        "Revoke an API key",
        "Revokes the keys of a name, or those with the given hashes, on all nodes. That cannot be undone, not even by a restore. "
        + "The request needs another key, which has all four scopes.")
    {
        Scope = "read, write, monitor and admin",
        Bodies = [new(RequestBodyReader.MediaType, "A name, hashes, or both.", """{"name":"leaked-key"}""", typeof(KeysToRevoke))],
        Responses =
        [
            new(
                200,
                "The revocation is committed.",
                $$"""{"position":"7.48214","hashes":["{{Hash}}"],"unconfirmed":["n3"]}""",
                typeof(RevokedBody)),
            SharedDocs.RedirectTo("/cluster/revocations"),
        ],
        Problems =
        [
            Problems.InvalidRevocation(),
            Problems.Refused("A request cannot revoke its own key."),
            Problems.UnsupportedMediaType($"Send it with Content-Type: {RequestBodyReader.MediaType}."),
            Problems.Overloaded(),
            Problems.NoLeader("No leader is known."),
            Problems.OutcomeUnknown(SharedDocs.Sample, "The timeout expired before a majority had the write."),
        ],
    };
}

/// <summary>The API keys to revoke.</summary>
/// <param name="Name">Revokes the keys that have this name in the leader's settings or keys file.</param>
/// <param name="Previous">With a name: revokes only the key that the name had before.</param>
/// <param name="Hashes">Revokes the keys with these SHA-256 hashes, in hexadecimal.</param>
public sealed record KeysToRevoke(string? Name = null, bool? Previous = null, IReadOnlyList<string>? Hashes = null);

/// <param name="Position">The position of the revocation.</param>
/// <param name="Hashes">The hashes of the request's keys.</param>
/// <param name="Unconfirmed">The nodes that may accept these keys until they have caught up.</param>
public sealed record RevokedBody(string Position, IReadOnlyList<string> Hashes, IReadOnlyList<string> Unconfirmed);

/// <param name="Stored">The hashes that the cluster has stored.</param>
/// <param name="Local">The hashes that this node knows from files, and that the cluster has not stored yet.</param>
/// <param name="Valid">For each name, the keys that this node accepts, as the first six digits of their hashes.</param>
public sealed record RevocationsBody(
    IReadOnlyList<string> Stored, IReadOnlyList<string> Local, IReadOnlyDictionary<string, string[]> Valid);
