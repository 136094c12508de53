using RestReplicas.Tests.ReferenceModel.Generated;

namespace RestReplicas.Tests.ReferenceModel.Naive;

/// <summary>The order that a list's <c>sort</c> names.</summary>
internal static class NaiveOrder
{
    private const string Folded = "[folded]";

    public static List<SampleDocument> Sort(IEnumerable<SampleDocument> documents, string sort, int level = ClusterLevel.Newest) =>
        [.. documents.Order(Of(sort, level))];

    /// <summary>Ties are ordered by id, in the direction of the last path.</summary>
    public static Comparer<SampleDocument> Of(string sort, int level = ClusterLevel.Newest)
    {
        var named = sort.Split(',', StringSplitOptions.RemoveEmptyEntries);
        string[] paths = [.. named, named is [.., ['-', ..]] ? "-.id" : ".id"];
        return Comparer<SampleDocument>.Create((a, b) => paths.Select(path => Compare(a, b, path)).FirstOrDefault(order => order != 0));

        int Compare(SampleDocument a, SampleDocument b, string path)
        {
            if (path.StartsWith('-'))
            {
                return -Compare(a, b, path[1..]);
            }

            var order = NaiveValues.CompareSorted(ValueAt(a, path), ValueAt(b, path), level);
            return order == 0 && level >= ClusterLevel.UnicodeCollation ? IsInArray(a, path).CompareTo(IsInArray(b, path)) : order;
        }
    }

    /// <summary>Whether a node may refuse the sort, because two documents have long strings with the same beginning.</summary>
    public static bool HasTwins(IReadOnlyList<SampleDocument> documents, string sort) =>
        ValuesOf(documents, sort).Any(values => values.Exists(one => values.Exists(other => NaiveValues.AreTwins(one, other))));

    /// <summary>Whether a page is the rightful refusal of twins, or of a path that leads only to arrays.</summary>
    public static bool IsRefusal(TestResponse page, IReadOnlyList<SampleDocument> selected, string sort) =>
        page.Status == 400 && page.Field("parameter") == "sort"
        && (HasTwins(selected, sort) || ValuesOf(selected, sort).Any(values => !values.Exists(IsSingle)));

    /// <summary>Whether a path names a field of an array. Such a document follows those that lack the field.</summary>
    private static bool IsInArray(SampleDocument document, string path)
    {
        var names = path.Split('.');
        return path[0] != '.' && Enumerable.Range(1, names.Length - 1).Any(count =>
            !char.IsAsciiDigit(names[count][0]) && ValueAt(document, string.Join('.', names[..count])).ValueKind == JsonValueKind.Array);
    }

    private static bool IsSingle(JsonElement value) =>
        value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null or JsonValueKind.Array);

    private static IEnumerable<List<JsonElement>> ValuesOf(IReadOnlyList<SampleDocument> documents, string sort) =>
        sort.Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(path => documents.Select(document => ValueAt(document, path.TrimStart('-'))).ToList());

    private static JsonElement ValueAt(SampleDocument document, string path)
    {
        if (path == ".id")
        {
            return JsonSerializer.SerializeToElement(document.Id);
        }

        var value = NaiveValues.At(document.Json, path.Replace(Folded, "", StringComparison.Ordinal));
        var isFolded = path.EndsWith(Folded, StringComparison.Ordinal) && value.ValueKind == JsonValueKind.String;
        return isFolded ? JsonSerializer.SerializeToElement(NaiveValues.Folded(value.GetString()!)) : value;
    }
}
