using RestReplicas.Tests.Documents.Patches;
using RestReplicas.Tests.ReferenceModel.Naive;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>An update and what it applies to, in JSON. Its results are null if it is refused.</summary>
/// <param name="Document">A document that matches the filter; null for an upsert that creates one.</param>
internal sealed record UpdateCase(int Seed, string? Document, string Where, string Update, string ArrayFilters)
{
    /// <summary>Returns the same text for documents that differ only in the order of fields and the spelling of numbers.</summary>
    public static string Describe(JsonObject? result) => result is null ? "refused" : Normalize(result);

    public JsonObject? ByService() => Updated.Try(Document, Update, Where, ArrayFilters).Result is { } result ? Parse(result) : null;

    public JsonObject? ByModel() => Document is null
        ? NaiveUpdate.Create(Parse(Where), Parse(Update), JsonNode.Parse(ArrayFilters))
        : NaiveUpdate.Apply(Parse(Document), Parse(Update), Parse(Where), JsonNode.Parse(ArrayFilters));

    public override string ToString() => $"SEED={Seed} {Update} {ArrayFilters} where {Where} on {Document ?? "nothing"}";

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();

    private static string Normalize(JsonNode? value) => value switch
    {
        null => "null",
        JsonObject fields =>
            Dice.ObjectOf(fields.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => (one.Key, (string?)Normalize(one.Value)))),
        JsonArray elements => Dice.ArrayOf(elements.Select(Normalize)),
        _ when value.GetValueKind() == JsonValueKind.Number => value.Deserialize<decimal>().ToString("G29", CultureInfo.InvariantCulture),
        _ => value.ToJsonString(),
    };
}
