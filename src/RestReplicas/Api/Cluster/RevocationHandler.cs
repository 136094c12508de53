using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Common;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Api.Cluster;

/// <summary>Handles <c>/cluster/revocations</c>: revokes API keys on all nodes, and lists the revoked ones.</summary>
internal sealed class RevocationHandler(
    INodeView node,
    WriteCoordinator coordinator,
    ClusterStatusCollector cluster,
    KeyRing ring,
    RevokedKeys revoked,
    RequestBodyReader bodies,
    WriteOptions options)
{
    private const int MaxBodyBytes = 128 * Command.MaxRevocations;

    private static readonly string[] MediaTypes = [RequestBodyReader.MediaType];
    private static readonly TimeSpan NodesLimit = TimeSpan.FromSeconds(2);

    private static readonly JsonSerializerOptions Strict = new(JsonSerializerOptions.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
    };

    public IResult Get(HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        var stored = revoked.Stored;
        var local = revoked.All.Except(stored).Order(StringComparer.Ordinal);
        return TypedResults.Ok(new RevocationsBody([.. stored.Order(StringComparer.Ordinal)], [.. local], ring.ListValid()));
    }

    public async Task<IResult> Post(HttpContext context)
    {
        if (ApiKey.Of(context) is not { } own)
        {
            return Problems.Refused("This node requires no API keys, so there is none to revoke.");
        }

        if (CheckScopes(own) is { } forbidden)
        {
            return forbidden;
        }

        var (body, problem) = await bodies.ReadBytes(context.Request, MaxBodyBytes, MediaTypes);
        if (problem is { Status: not StatusCodes.Status413PayloadTooLarge })
        {
            return problem;
        }

        if (Parse(body) is not { } keys)
        {
            return Problems.InvalidRevocation();
        }

        var write = new RevocationRequest(keys, own, node, ring, revoked, new WriteConditions(Acks.Majority, options.TimeLimit));
        var response = await coordinator.Execute(context, write);
        if (response is not WriteResponse { Done.Ids: var hashes } done)
        {
            return response;
        }

        var unconfirmed = await WaitForNodes(done.At, context.RequestAborted);
        return done with { Body = WriteResponse.Json(new RevokedBody(done.At.ToString(), hashes, unconfirmed)) };
    }

    /// <summary>The key of a backup job has the scope admin, and must not be able to lock everybody out.</summary>
    private static Problem? CheckScopes(ApiKey key) =>
        key.Check(KeyScopes.Read, collection: null) ?? key.Check(KeyScopes.Write, collection: null) ?? key.Check(KeyScopes.Monitor, null);

    /// <summary>Returns null if the body is not valid.</summary>
    private static KeysToRevoke? Parse(byte[] body)
    {
        try
        {
            var keys = JsonSerializer.Deserialize<KeysToRevoke>(body, Strict) ?? new();
            var hashes = (keys.Hashes ?? []).Select(hash => hash?.ToLowerInvariant() ?? "").ToList();
            var namesKey = keys.Name is null ? hashes.Count > 0 && keys.Previous != true : KeyOptions.IsName(keys.Name);
            var isValid = namesKey && hashes.Count <= Command.MaxRevocations && hashes.TrueForAll(RevocationList.IsHash);
            return isValid ? keys with { Hashes = hashes } : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the nodes that have not reported in time that they have applied the entry.</summary>
    private async Task<List<string>> WaitForNodes(Position entry, CancellationToken cancelled)
    {
        var deadline = Deadline.After(NodesLimit);
        while (true)
        {
            var behind = (await cluster.Take(cancelled)).Nodes.Where(IsBehind).Select(each => each.Name).ToList();
            if (behind is [] || deadline.IsOver)
            {
                return behind;
            }
        }

        bool IsBehind(ClusterNode each) =>
            !Position.TryParse(each.Applied, out var applied) || applied.Index < entry.Index || applied.Term < entry.Term;
    }
}
