using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Patches;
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

        return await Modify(UpdateOfId(id, update, upsert, ifVersion), idempotencyKey, cancellationToken).ConfigureAwait(false);
    }

    internal SingleUpdate UpdateOfId(string id, Action<UpdateBuilder<T>> update, bool upsert, string? ifVersion) =>
        SingleUpdate.OfId(new QueryParts(Format.Document), id, UpdateBuilder<T>.Build(update, Format), upsert, ifVersion);

    internal SingleUpdate UpdateOfFirst(QueryParts query, Action<UpdateBuilder<T>> update, bool upsert) =>
        SingleUpdate.OfFirst(query.Where(Format.TypeFilter), UpdateBuilder<T>.Build(update, Format), upsert);

    internal async Task<Document<T>?> ModifyFirst(QueryParts query, SingleUpdate update, string? key, CancellationToken cancelled)
    {
        await CheckUndecided(query, cancelled).ConfigureAwait(false);
        if (!update.IsSearch || update.Legacy.Unfit.IsFalse)
        {
            return await TryModify(update, key, cancelled).ConfigureAwait(false);
        }

        if (key is null)
        {
            return await ModifyWhileMatching(update, cancelled).ConfigureAwait(false);
        }

        // The same requests are sent with or without a match, because an earlier call with the key may have taken the last one.
        await PrepareSearch(update, cancelled).ConfigureAwait(false);
        return await TryModify(update, key, cancelled).ConfigureAwait(false);
    }

    internal async Task<PatchResult> ModifyAll(QueryParts query, TypedUpdate update, bool all, string? key, CancellationToken cancelled)
    {
        new ComputedConditions(query.Predicate).RefuseForPatch();
        var written = update.Operations.Select(operation => operation.Target.Path);
        if (update is { Operations: [], Expires: null } || !await MayChange(query, all, written, cancelled).ConfigureAwait(false))
        {
            return new(Patched: 0, Unfit: 0);
        }

        var legacy = new LegacyValues(update, compared: []);
        var unfit = query.Where(legacy.Unfit) with { Consistency = ReadConsistency.Linearizable };
        var skipped = 0L;
        if (!unfit.IsEmpty && await FindId(unfit, cancelled).ConfigureAwait(false) is not null)
        {
            await ConvertAll(query, legacy.Steps, cancelled).ConfigureAwait(false);
            skipped = await new ReplicaQuery<T>(this, unfit).CountAsync(cancelled).ConfigureAwait(false);
        }

        var request = new Request(HttpMethod.Patch, _path) { IdempotencyKey = key };
        var fit = query.Where(Condition.Not(legacy.Unfit)) with { IsConfirmed = all };
        var result = await ChangeAll(request, fit, step => SendUpdate(step, update, cancelled)).ConfigureAwait(false);
        return new(result.Patched, result.Unfit + skipped) { Request = result.Request };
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

            update.Write(json, onInsert: []);
            json.WriteEndObject();
        });
        return await SendQuery(request with { Body = Encoding.UTF8.GetBytes(body) }, cancelled).ConfigureAwait(false);
    }

    /// <summary>Other workers may take all converted matches, while more wait in an earlier form.</summary>
    private async Task<Document<T>?> ModifyWhileMatching(SingleUpdate update, CancellationToken cancelled)
    {
        var deadline = _store.Deadline();
        while (await PrepareSearch(update, cancelled).ConfigureAwait(false))
        {
            if (await TryModify(update, key: null, cancelled).ConfigureAwait(false) is { } document)
            {
                return document;
            }

            if (deadline.IsOver)
            {
                var message = $"The update was not applied: other clients changed each match in '{Name}' first. Repeat the call.";
                throw new ReplicaStoreException(message, WriteOutcome.NotApplied);
            }
        }

        return null;
    }

    private async Task<Document<T>?> TryModify(SingleUpdate update, string? key, CancellationToken cancelled)
    {
        try
        {
            return await Modify(update, key, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (refusal is { Problem: "not-found", Outcome: WriteOutcome.NotApplied })
        {
            return null;
        }
    }

    private async Task<Document<T>> Modify(SingleUpdate update, string? key, CancellationToken cancelled)
    {
        var attempt = new UpdateAttempt<T>(this, update, mayBeRepeated: key is not null);
        var request = new Request(HttpMethod.Post, $"{_path}/_update") { IdempotencyKey = key ?? Names.Create() };
        Request Create() => request with { Body = Encoding.UTF8.GetBytes(JsonText.Write(attempt.WriteBody)) };
        var answer = await PatchSender.Send(_store, Create, new() { [0] = attempt }, cancelled).ConfigureAwait(false);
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
