using System.Diagnostics.CodeAnalysis;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Changes parts of a document on the cluster.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>Changes properties of the document, atomically and without reading it. Returns its new version.</summary>
    /// <param name="id">The id of an existing document.</param>
    /// <param name="patch">The changes: <c>patch =&gt; patch.Set(p =&gt; p.Price, 20).Increment(p =&gt; p.Sold, 1)</c>.</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NotSupportedException">An expression is not a property that is stored and read.</exception>
    public Task<string> PatchAsync(
        string id,
        Action<PatchBuilder<T>> patch,
        string? ifVersion = null,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        Patch(id, PatchBuilder<T>.Build(patch, Format), ifVersion, idempotencyKey, cancellationToken);

    /// <summary>Changes parts of the document. Returns its new version.</summary>
    /// <param name="id">The id of an existing document.</param>
    /// <param name="patch">An object is merged into the document (RFC 7396); an array is a JSON Patch (RFC 6902).</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<string> PatchAsync(
        string id,
        [StringSyntax(StringSyntaxAttribute.Json)] string patch,
        string? ifVersion = null,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(patch);
        var request = PatchRequest(id, patch, ifVersion, idempotencyKey ?? Names.Create());
        var answer = await _store.Send(request, cancellationToken).ConfigureAwait(false);
        return answer.ReadVersion();
    }

    private async Task<string> Patch(string id, TypedPatch patch, string? ifVersion, string? idempotencyKey, CancellationToken cancelled)
    {
        try
        {
            return await PatchAsync(id, patch.Json, ifVersion, idempotencyKey, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (patch.Explain(refusal) is { } explained)
        {
            throw explained;
        }
    }

    private Request PatchRequest(string id, string patch, string? ifVersion, string idempotencyKey)
    {
        if (!DocumentIds.IsPossible(id))
        {
            throw NoDocument(id, ifVersion);
        }

        return new(HttpMethod.Patch, PathOf(id))
        {
            IdempotencyKey = idempotencyKey,
            IfVersion = ifVersion,
            Body = Encoding.UTF8.GetBytes(patch),
            MediaType = patch.AsSpan().TrimStart() is ['[', ..] ? "application/json-patch+json" : "application/merge-patch+json",
        };
    }
}
