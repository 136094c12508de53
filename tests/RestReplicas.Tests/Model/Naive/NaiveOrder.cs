using RestReplicas.Tests.Model.Generated;

namespace RestReplicas.Tests.Model.Naive;

/// <summary>The order that a list's <c>sort</c> names.</summary>
internal static class NaiveOrder
{
    private const string Folded = "[folded]";

    public static List<SampleDocument> Sort(IEnumerable<SampleDocument> documents, string sort)
    {
        var paths = sort.Split(',');
        var byValue = Comparer<JsonElement>.Create(NaiveValues.CompareSorted);
        var sorted = documents.OrderBy(_ => 0);
        foreach (var path in paths.Append(paths[^1].StartsWith('-') ? "-.id" : ".id"))
        {
            sorted = sorted.CreateOrderedEnumerable(one => ValueAt(one, path.TrimStart('-')), byValue, descending: path.StartsWith('-'));
        }

        return [.. sorted];
    }

    private static JsonElement ValueAt(SampleDocument document, string path)
    {
        if (path == ".id")
        {
            return JsonSerializer.SerializeToElement(document.Id);
        }

        var value = NaiveQuery.At(document.Json.GetRawText(), path.Replace(Folded, "", StringComparison.Ordinal)) ?? default;
        var isFolded = path.EndsWith(Folded, StringComparison.Ordinal) && value.ValueKind == JsonValueKind.String;
        return isFolded ? JsonSerializer.SerializeToElement(NaiveQuery.Plain(value.GetString()!)) : value;
    }
}
