using RestReplicas.Api.Http.Parameters;
using RestReplicas.Documents;
using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Patches;

/// <summary>The fields that <c>_update</c> and an update in a batch share.</summary>
/// <param name="Where">The parsed <paramref name="WhereText"/>; null if there is no filter.</param>
/// <param name="Path">The JSON Pointer to the object that has the fields.</param>
internal sealed record UpdateFields(
    Patch.Update Update, JsonFilter? Where, ReadOnlyMemory<byte> WhereText, bool IsUpsert, Expiry? ExpiryOnInsert, string Path)
{
    public const string NeedsUpsert = "'expiresOnInsert' is for a new document. Add \"upsert\": true, or write 'expires'.";

    /// <summary>The ids of the request's new documents.</summary>
    public IdSequence Ids { get; init; } = new();

    /// <param name="put">The change without its body. If its id is unknown, it gets the id that the filter names.</param>
    public (TargetedPatch? Patch, ValidationError? Fault) Read(Change.Put put, DocumentOptions limits)
    {
        var filter = Where is null ? null : new DocumentFilter(put.Collection, Where);
        var hasSeed = IsUpsert && Where is not null;
        var (seed, seedFault) = hasSeed ? UpsertSeed.Read(WhereText, $"{Path}/where", limits) : (UpsertSeed.Empty, null);
        if ((seedFault ?? CheckId(put.Id, filter?.Id) ?? CheckUpsert(filter?.Id)) is { } wrong)
        {
            return (null, wrong);
        }

        var upsert = IsUpsert ? new Upsert(seed!, Update, Expiry.Resolve(ExpiryOnInsert ?? put.Expiry), Ids.Next()) : null;
        return (new TargetedPatch(put with { Id = filter?.Id ?? put.Id }, Update) { Where = filter, Upsert = upsert }, null);
    }

    /// <summary>Returns the error in the id that a filter names; null if there is none.</summary>
    public static string? FindIdError(string given, string? named)
    {
        if (named is null)
        {
            return null;
        }

        var differs = given != TargetedPatch.UnknownId && given != named;
        return differs ? "'id' and the '.id' in 'where' differ. Send only one of them." : NameRules.CheckId(named)?.Detail;
    }

    private ValidationError? CheckId(string given, string? named) => FindIdError(given, named) is { } error ? FaultInWhere(error) : null;

    /// <summary>
    /// Refuses an upsert with a condition on the version, or one on the id that names no single id. A new document cannot meet such a
    /// condition, and an upsert with a version would bring a deleted document back.
    /// </summary>
    private ValidationError? CheckUpsert(string? named)
    {
        var paths = Where?.Filter.Leaves.OfType<Filter.Field>().Select(field => field.Path) ?? [];
        return IsUpsert && paths.Any(path => path == FieldPath.Version || (path == FieldPath.Id && named is null))
            ? FaultInWhere("An upsert takes no condition on '.version', and only one value for '.id'. Leave that or 'upsert' out.")
            : null;
    }

    private ValidationError FaultInWhere(string detail) => new(detail, new JsonSlice(WhereText, Depth: 0), $"{Path}/where");
}
