using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Patches;
using RestReplicas.Documents.Batches;
using RestReplicas.Documents.Patches;
using RestReplicas.Documents.Patches.Updates;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Batches;

// The operation "patch", which has a patch or an update, and the filters of all operations.
public sealed partial class BatchRequestReader
{
    private const string NeedsPatch =
        "'patch' needs a 'patch': an object is a merge patch (RFC 7396), an array is a JSON Patch (RFC 6902). "
        + """Or send an 'update', such as {"$inc": {"total": 1}}.""";

    private const string TooManyFilters = "The filters of this batch take too much work or memory. Split it here.";

    /// <summary>All filters of a batch together may take about as much work and memory as the largest single filter.</summary>
    private const long MaxFilterWork = 200_000_000;

    private const long MaxFilterBytes = 16 << 20;

    private long _filterWork;
    private long _filterBytes;

    private static bool HasOptionsOfUpdate(JsonTree operation) =>
        ArrayFilters.AreGiven(Optional(operation, ArrayFilters.Field)) || Optional(operation, QueryField.ExpiresOnInsert.Name) is not null;

    private BatchOperation? ReadPatchOrUpdate(Change.Put put, JsonTree operation, string at)
    {
        var upsert = Optional(operation, "upsert");
        if (upsert is { Kind: not (JsonValueKind.True or JsonValueKind.False) } other)
        {
            return Refuse<BatchOperation>("'upsert' is true or false.", other, $"{at}/upsert");
        }

        var isUpsert = upsert?.Kind == JsonValueKind.True;
        var patch = Optional(operation, "update") switch
        {
            null when isUpsert =>
                Refuse<TargetedPatch>("'upsert' needs an 'update' in place of 'patch'.", Whole(operation), $"{at}/update"),
            null when HasOptionsOfUpdate(operation) => Refuse<TargetedPatch>(
                "'arrayFilters' and 'expiresOnInsert' need an 'update' in place of 'patch'.", Whole(operation), $"{at}/update"),
            null => ReadPatch(put, operation, at),
            { } update when Optional(operation, "patch") is not null =>
                Refuse<TargetedPatch>("Send 'patch' or 'update', not both.", update, $"{at}/update"),
            _ when isUpsert && put.Condition is not null =>
                Refuse<TargetedPatch>("'ifMatch' requires that the document exists, so leave 'upsert' out.", upsert!.Value, $"{at}/upsert"),
            { } update => ReadUpdate(put, update, operation, isUpsert, at),
        };
        return patch is null ? null : new BatchOperation(patch.Target, patch);
    }

    private TargetedPatch? ReadPatch(Change.Put put, JsonTree operation, string at)
    {
        if (operation["patch"] is not { Kind: JsonValueKind.Object or JsonValueKind.Array } value)
        {
            return Refuse<TargetedPatch>(NeedsPatch, operation["patch"] ?? Whole(operation), $"{at}/patch");
        }

        if (MistakenPatches.Explain(value.Text, "the field 'update'") is { } advice)
        {
            return Refuse<TargetedPatch>($"{advice} {MistakenPatches.InOperations}", value, $"{at}/patch");
        }

        var (patch, fault) = Patch.Read(value.Text, $"{at}/patch", limits);
        _error ??= fault;
        if (patch is null)
        {
            return null;
        }

        return Optional(operation, "where") is null ? new TargetedPatch(put, patch) : ReadConditional(put, patch, operation, at)?.Patch;
    }

    /// <summary>Reads the filter of a patch, a deletion or a check, as a condition on its document.</summary>
    private BatchOperation? ReadConditional(Change change, Patch patch, JsonTree operation, string at)
    {
        var where = operation["where"]!.Value;
        if (ReadFilter(where, at) is not { } parsed)
        {
            return null;
        }

        var filter = new DocumentFilter(change.Collection, parsed);
        var named = change with { Id = filter.Id ?? change.Id };
        var error = named switch
        {
            { Id: TargetedPatch.UnknownId } => "A batch does not search, so this operation needs an 'id'.",
            { Condition: Condition.Absent } => "'where' requires that the document exists, so leave 'ifNoneMatch' out.",
            _ => TryCount(parsed) ? UpdateFields.FindIdError(change.Id, filter.Id) : TooManyFilters,
        };
        if (error is not null)
        {
            return Refuse<BatchOperation>(error, where, $"{at}/where");
        }

        var target = named as Change.Put ?? new Change.Put(named.Collection, named.Id, named.Condition, Body: default);
        var conditional = new TargetedPatch(target, patch) { Where = filter, Instead = named is Change.Put ? null : named };
        return new BatchOperation(named, conditional);
    }

    private TargetedPatch? ReadUpdate(Change.Put put, JsonSlice update, JsonTree operation, bool isUpsert, string at)
    {
        var where = Optional(operation, "where");
        var expiryOnInsert = ReadExpiry(operation, QueryField.ExpiresOnInsert.Name, at);
        var (arrayFilters, fault) = ArrayFilters.Read(Optional(operation, ArrayFilters.Field), at);
        _error ??= fault;
        var filter = where is { } text ? ReadFilter(text, at) : null;
        if (_error is not null)
        {
            return null;
        }

        (var parsed, _error) = Patch.ReadUpdate(update.Text, $"{at}/update", limits, filter?.Filter.Conjuncts ?? [], arrayFilters);
        if (parsed is null)
        {
            return null;
        }

        if (!TryCount(filter) || !parsed.Filters.All(TryCount))
        {
            return Refuse<TargetedPatch>(TooManyFilters, update, at);
        }

        if (expiryOnInsert is not null && !isUpsert)
        {
            return Refuse<TargetedPatch>(UpdateFields.NeedsUpsert, Whole(operation), $"{at}/upsert");
        }

        var fields = new UpdateFields(parsed, filter, where?.Text ?? default, isUpsert, expiryOnInsert, at) { Ids = _ids };
        (var patch, _error) = fields.Read(put, limits);
        if (patch is { IsByValue: true, Upsert: null })
        {
            const string Advice = "A batch does not search, so this update needs an 'id'. POST _update changes the first match.";
            return Refuse<TargetedPatch>(Advice, where!.Value, $"{at}/id");
        }

        return patch;
    }

    private bool TryCount(JsonFilter? filter)
    {
        _filterWork += filter?.Work ?? 0;
        _filterBytes += filter?.Bytes ?? 0;
        return _filterWork <= MaxFilterWork && _filterBytes <= MaxFilterBytes;
    }

    private JsonFilter? ReadFilter(JsonSlice where, string at) =>
        JsonFilter.Parse(where.Text.Span, FilterRules.OfQuery, out var error)
        ?? Refuse<JsonFilter>(error!.Detail, where, $"{at}/where{error.Place}");
}
