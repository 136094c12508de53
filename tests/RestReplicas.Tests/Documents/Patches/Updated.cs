using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Documents.Patches.Updates;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Json;
using RestReplicas.Model.Values;
using static RestReplicas.Tests.Documents.Patches.Patched;

namespace RestReplicas.Tests.Documents.Patches;

/// <summary>Updates as texts.</summary>
internal static class Updated
{
    public static (Patch.Update? Update, ValidationError? Fault) Read(string update, string where = "{}", string arrayFilters = "[]")
    {
        var filter = JsonFilter.Parse(Bytes(where), FilterRules.OfQuery, out _)!.Filter;
        var (ofArrays, fault) = ArrayFilters.Read(new JsonSlice(Bytes(arrayFilters), Depth: 0), path: "");
        return fault is null ? Patch.ReadUpdate(Bytes(update), "", Limits, [filter], ofArrays) : (null, fault);
    }

    /// <summary>Returns neither a result nor a fault if the request is not valid.</summary>
    /// <param name="document">Null for an upsert that creates one.</param>
    public static (string? Result, PatchError? Fault) Try(string? document, string update, string where = "{}", string arrayFilters = "[]")
    {
        var seed = document is null ? UpsertSeed.Read(Bytes(where), "", Limits).Seed : UpsertSeed.Empty;
        if (seed is null || Read(update, where, arrayFilters).Update is not { } valid)
        {
            return default;
        }

        var (body, fault) = document is null
            ? valid.Create(seed, Limits, Collations.Newest, Limitless)
            : valid.Apply(Bytes(document), Limits, Collations.Newest, Limitless);
        return (body is null ? null : Encoding.UTF8.GetString(body), fault);
    }
}
