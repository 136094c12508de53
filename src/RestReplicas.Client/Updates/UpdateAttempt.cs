using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Patches;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Updates;

/// <summary>
/// Writes the requests for an update of one document, and converts the document when a request has missed it. No request depends on
/// what was read. So a repeated call sends the same requests again, and ends with the first call's outcome.
/// </summary>
/// <param name="mayBeRepeated">Whether an earlier call may have used the key. That call's next request may then have succeeded.</param>
internal sealed class UpdateAttempt<T>(ReplicaCollection<T> collection, SingleUpdate update, bool mayBeRepeated) : IAttempt
    where T : notnull
{
    private string? _version = update.IfVersion is "*" ? null : update.IfVersion;
    private Stage _stage = update.Upsert is { Seeds.Count: > 0 } ? Stage.Update : Stage.AsAsked;

    /// <summary>The purpose of the next request. An upsert with seeds needs one request to update, and another to create.</summary>
    private enum Stage
    {
        AsAsked,
        AfterConversion,
        Update,
        Create,
        UpdateAgain,
        CreateAgain,
        GivenUp,
    }

    /// <summary>The upsert of the next request; null if it creates nothing.</summary>
    private Upsert? Upsert => _stage is Stage.Update or Stage.UpdateAgain ? null : update.Upsert;

    private Stage StageAfterMiss => _stage switch
    {
        Stage.AsAsked when !update.Legacy.Convertible.IsFalse => Stage.AfterConversion,
        Stage.Update => Stage.Create,
        Stage.Create => Stage.UpdateAgain,
        Stage.UpdateAgain => Stage.CreateAgain,
        _ => Stage.GivenUp,
    };

    public void WriteOperation(Utf8JsonWriter json)
    {
        WriteUpdate(json, update.Precondition);
        if (update.IfVersion is not null)
        {
            json.WriteString("ifMatch", _version ?? "*");
        }
    }

    /// <summary>Writes the body of <c>_update</c>.</summary>
    public void WriteBody(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        WriteUpdate(json, _version is null ? True : FieldTest.In(".version", [JsonText.Quote(_version)]));
        if (update.Query.Sort is { } sort)
        {
            json.WriteString("sort", sort.Value);
        }

        json.WriteEndObject();
    }

    public async Task<ReplicaStoreException?> Adapt(ReplicaStoreException refusal, CancellationToken cancelled)
    {
        if (refusal.Problem is not ("not-found" or "precondition-failed"))
        {
            return refusal;
        }

        // Only a batch tells a missing document from one in an earlier form.
        var isMissing = refusal is { Operation: not null, CurrentVersion: null };
        if (isMissing && _stage is Stage.AsAsked or Stage.AfterConversion)
        {
            // With a condition, replace the node's message: the node advises an upsert, which would ignore the condition.
            var message = $"There is no document '{update.Id}' in '{collection.Name}', so the batch was not applied.";
            return update.Precondition.IsTrue ? refusal : refusal.With(message, refusal.Operation);
        }

        _stage = StageAfterMiss;
        var tryAgain = _stage != Stage.GivenUp && (isMissing || await Convert(refusal.IdempotencyKey!, cancelled).ConfigureAwait(false));
        return tryAgain ? null : await Explain(refusal, cancelled).ConfigureAwait(false);
    }

    private void WriteUpdate(Utf8JsonWriter json, Condition condition)
    {
        update.Changes.Write(json, Upsert?.Fields ?? []);
        var filter = And(update.Upsert?.Filter ?? update.Query.Filter, condition, And(Upsert?.Seeds ?? []), Not(update.Legacy.Unfit));
        json.WritePropertyName("where");
        json.WriteRawValue(WhereJson.Write(filter), skipInputValidation: true);
        if (Upsert is not null)
        {
            json.WriteBoolean("upsert", true);
        }
    }

    /// <summary>Returns whether another request may succeed.</summary>
    private async Task<bool> Convert(string key, CancellationToken cancelled)
    {
        if (_version is null)
        {
            var hasMatch = await collection.ConvertFirstMatches(update, cancelled).ConfigureAwait(false);
            return hasMatch || mayBeRepeated || update.Upsert is not null;
        }

        var converted = await collection.ConvertVersion(update, key, cancelled).ConfigureAwait(false);
        _version = converted ?? _version;
        return converted is not null;
    }

    private async Task<ReplicaStoreException> Explain(ReplicaStoreException refusal, CancellationToken cancelled)
    {
        if (update.IsSearch)
        {
            return refusal;
        }

        var match = await collection.FindFirstMatch(update, cancelled).ConfigureAwait(false);
        if (match is null)
        {
            return update.Id is null || refusal.Operation is not null ? refusal : collection.NoDocument(update.Id, update.IfVersion);
        }

        var isOutdated = _version is not null && match.Version != _version;
        var reason = isOutdated
            ? $"has the version {match.Version}, and not {update.IfVersion}."
            : await collection.FindObstacle(update, match, cancelled).ConfigureAwait(false);
        if (reason is null && !update.Precondition.IsTrue)
        {
            return collection.RefuseUpdate(match, "does not meet the condition.", HttpStatusCode.PreconditionFailed, refusal);
        }

        var status = isOutdated ? HttpStatusCode.PreconditionFailed : HttpStatusCode.Conflict;
        reason ??= "did not fit the update, and has changed since. Repeat the call with a new idempotency key.";
        return collection.RefuseUpdate(match, reason, status, refusal);
    }
}
