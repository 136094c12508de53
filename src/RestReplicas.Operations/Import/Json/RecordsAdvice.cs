using RestReplicas.Configuration;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Json;

/// <summary>Asks for <c>--records</c> if one JSON object may be a document or a container of records.</summary>
internal static class RecordsAdvice
{
    /// <summary>The value of <c>--records</c> for an object whose own fields are the records.</summary>
    public const string Itself = ".";

    /// <summary>The value of <c>--records</c> for an object that is a document.</summary>
    public const string None = "none";

    private const int MaxAnswers = 5;

    /// <exception cref="UserErrorException">The option cannot apply, because the file is not one JSON object.</exception>
    public static void RefuseOption(InputOptions options)
    {
        if (options.Records is not (null or None))
        {
            throw new UserErrorException("--records selects a field of one JSON object, but this is a list of records. Leave it out.");
        }
    }

    /// <summary>Checks a file that is one JSON object, and would become one document.</summary>
    /// <param name="chosen">The field whose only record that document is; null if the document is the whole object.</param>
    /// <exception cref="UserErrorException">The object has records at another place.</exception>
    public static void CheckSingleDocument(InputFile file, string? chosen)
    {
        if (FindPlaces(file, chosen) is [_, ..] places)
        {
            throw Ask(chosen is null ? places : [(chosen, 1), .. places]);
        }
    }

    public static UserErrorException Ask(IEnumerable<(string Path, long Count)> places) => new(
        "it is one JSON object. Where are its records?"
        + string.Concat(places.Take(MaxAnswers).Select(each => $"\n  --records {ShellWord.Of(Printable.Of(each.Path))}  has {each.Count}"))
        + $"\n  --records {None}  stores the whole object as one document");

    private static List<(string Path, long Count)> FindPlaces(InputFile file, string? chosen)
    {
        try
        {
            using var text = file.Open();
            using var json = JsonDocument.Parse(text, JsonRecord.Lenient);
            var fields = json.RootElement.ValueKind == JsonValueKind.Object ? NestedField.AllOf(json.RootElement) : [];
            return [.. fields.Where(field => field.Names is not [var name] || name != chosen)
                .Select(field => (field.Path, Count: CountRecords(field.Value)))
                .Prepend((Path: Itself, Count: CountRecords(json.RootElement)))
                .Where(place => place.Count > 0)
                .OrderByDescending(place => place.Count)];
        }
        catch (InvalidOperationException)
        {
            return []; // a name has half a surrogate pair
        }
    }

    /// <summary>An array or a map has records if all its values are objects or null. An object around one other object is no map.</summary>
    private static long CountRecords(JsonElement value)
    {
        List<JsonValueKind> kinds = value.ValueKind switch
        {
            JsonValueKind.Array => [.. value.EnumerateArray().Select(element => element.ValueKind)],
            JsonValueKind.Object => [.. value.EnumerateObject().Select(field => field.Value.ValueKind)],
            _ => [],
        };
        kinds.RemoveAll(kind => kind == JsonValueKind.Null);
        var isWrapper = value.ValueKind == JsonValueKind.Object && kinds.Count == 1;
        return !isWrapper && kinds.TrueForAll(kind => kind == JsonValueKind.Object) ? kinds.Count : 0;
    }
}
