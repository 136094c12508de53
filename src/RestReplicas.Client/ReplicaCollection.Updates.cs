using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;
using RestReplicas.Client.Updates;

namespace RestReplicas.Client;

// Sends typed updates.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>Changes properties of the document atomically in the cluster, and returns the changed document.</summary>
    /// <param name="id">The document's id.</param>
    /// <param name="update">The changes: <c>u =&gt; u.Set(p =&gt; p.Price, 20).Increment(p =&gt; p.Sold, 1)</c>.</param>
    /// <param name="upsert">Whether a missing document is created, from its type's initial values and the changes.</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ReplicaStoreException">With <see cref="HttpStatusCode.NotFound"/>: there is no such document.</exception>
    /// <exception cref="UnreadableDocumentException">The update was applied, but the document does not fit its type.</exception>
    public async Task<Document<T>> ModifyAsync(
        string id,
        Action<UpdateBuilder<T>> update,
        bool upsert = false,
        string? ifVersion = null,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        if (!upsert && !DocumentIds.IsPossible(id))
        {
            throw NoDocument(id, ifVersion);
        }

        try
        {
            return await Modify(UpdateOfId(id, update, upsert, ifVersion), idempotencyKey, cancellationToken).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (IsNoMatch(refusal))
        {
            throw await ExplainNoMatch(id, ifVersion, refusal, cancellationToken).ConfigureAwait(false);
        }
    }

    internal SingleUpdate UpdateOfId(string id, Action<UpdateBuilder<T>> update, bool upsert, string? ifVersion)
    {
        var ofType = new QueryParts(Format.Document).Where(Format.TypeFilter);
        return SingleUpdate.OfId(ofType, id, UpdateBuilder<T>.Build(update, Format), upsert, ifVersion);
    }

    internal SingleUpdate UpdateOfFirst(QueryParts query, Action<UpdateBuilder<T>> update, bool upsert)
    {
        var ofType = query.Where(upsert ? Format.TypeFilter : Format.StrictTypeFilter);
        return SingleUpdate.OfFirst(ofType, UpdateBuilder<T>.Build(update, Format), upsert);
    }

    internal async Task<Document<T>?> ModifyFirst(QueryParts query, SingleUpdate update, string? key, CancellationToken cancelled)
    {
        var search = update.Upsert is null ? query.WithDoubt(Format.Untyped) : query.InOwnFormsOnly();
        await CheckUndecided(search, cancelled).ConfigureAwait(false);
        try
        {
            return await Modify(update, key, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (IsNoMatch(refusal))
        {
            return null;
        }
    }

    internal async Task<PatchResult> ModifyAll(QueryParts query, TypedUpdate update, bool all, string? key, CancellationToken cancelled)
    {
        if (update is { Operations: [], Expires: null } || !await MayChange(query, all, cancelled).ConfigureAwait(false))
        {
            return new(Patched: 0, Unfit: 0);
        }

        var request = WithSelection(new Request(HttpMethod.Patch, _path), query, all);
        return await PatchAll(request, key, part => SendUpdate(part, update, cancelled)).ConfigureAwait(false);
    }

    private static bool IsNoMatch(ReplicaStoreException refusal) => refusal is { Problem: "not-found", Outcome: WriteOutcome.NotApplied };

    /// <summary>A node's 404 does not tell a missing document from one with another version, or of another derived type.</summary>
    private async Task<ReplicaStoreException> ExplainNoMatch(
        string id, string? ifVersion, ReplicaStoreException refusal, CancellationToken cancelled)
    {
        var mayExist = ifVersion is not (null or "*") || !Format.TypeFilter.IsTrue;
        var raw = _store.Collection<byte[]>(Name);
        if (!mayExist || await raw.GetAsync(id, ReadConsistency.Linearizable, cancelled).ConfigureAwait(false) is not { } stored)
        {
            return NoDocument(id, ifVersion);
        }

        var isOutdated = ifVersion is not (null or "*") && ifVersion != stored.Version;
        var reason = isOutdated ? $"has the version {stored.Version}, and not {ifVersion}" : $"was no {typeof(T).Name}";
        return new($"The update was not applied: the document '{id}' in '{Name}' {reason}.", WriteOutcome.NotApplied, refusal)
        {
            StatusCode = HttpStatusCode.PreconditionFailed,
            Problem = "precondition-failed",
            CurrentVersion = stored.Version,
            IdempotencyKey = refusal.IdempotencyKey,
        };
    }

    private async Task<Response> SendUpdate(Request step, TypedUpdate update, CancellationToken cancelled)
    {
        var request = QueryBody.Convert(step);
        var body = JsonText.Write(json =>
        {
            json.WriteStartObject();
            foreach (var field in JsonText.Parse(request.Body.Span).EnumerateObject())
            {
                field.WriteTo(json);
            }

            update.Write(json, new LegacyValues(update, compared: []).Operators);
            json.WriteEndObject();
        });
        return await SendQuery(request with { Body = Encoding.UTF8.GetBytes(body) }, cancelled).ConfigureAwait(false);
    }

    private async Task<Document<T>> Modify(SingleUpdate update, string? key, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Post, $"{_path}/_update")
        {
            IdempotencyKey = key ?? Names.Create(),
            Body = Encoding.UTF8.GetBytes(JsonText.Write(update.WriteBody)),
        };
        Response answer;
        try
        {
            answer = await _store.Send(request, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (update.Explain(refusal, Name) is { } explained)
        {
            throw explained;
        }

        var item = answer.Read(WireFormat.Default.ListItem);
        if (item.Document != default)
        {
            return ReadUpdated(item, answer);
        }

        var message = $"An earlier call with this idempotency key has applied the update to '{item.Id}' in '{Name}', but its version "
            + $"{item.Version} is no longer stored. Do not repeat the update. Read the document by its id.";
        throw new ReplicaStoreException(message, WriteOutcome.Unknown)
        {
            StatusCode = HttpStatusCode.Gone,
            Position = item.Version,
            IdempotencyKey = request.IdempotencyKey,
        };
    }

    private Document<T> ReadUpdated(ListItem item, Response answer)
    {
        try
        {
            return Read(item, answer);
        }
        catch (UnreadableDocumentException unreadable)
        {
            throw unreadable.AfterUpdate();
        }
    }
}
