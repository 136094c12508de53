using RestReplicas.Documents.Json;
using RestReplicas.Model.Json;

namespace RestReplicas.Documents.Patches.Updates;

/// <summary>The field <c>arrayFilters</c> of an update, which says which elements each <c>$[name]</c> stands for.</summary>
/// <param name="Parsed">All filters together; null if there are none.</param>
public sealed partial record ArrayFilters(IReadOnlyDictionary<string, CollatedFilter> ByName, JsonFilter? Parsed)
{
    public const string Field = "arrayFilters";

    public const string Example = """[{"line.count": {"$gt": 1}}]""";

    public static readonly ArrayFilters None = new(new Dictionary<string, CollatedFilter>(), Parsed: null);

    /// <summary>Whether a body has filters. Generated clients send an empty array for none.</summary>
    public static bool AreGiven(JsonSlice? value) =>
        value is { } given && (given.Kind != JsonValueKind.Array || given.Text.Span[1..^1].ContainsAnyExcept(" \t\r\n"u8));

    /// <param name="path">JSON Pointer to the object that has the field.</param>
    public static (ArrayFilters Filters, ValidationError? Fault) Read(JsonSlice? value, string path)
    {
        if (!AreGiven(value))
        {
            return (None, null);
        }

        if (value!.Value.Kind != JsonValueKind.Array)
        {
            return Refuse($"'{Field}' is an array of filters: {Example}.", place: "");
        }

        if (JsonFilter.ParseList(value.Value.Text.Span, out var error) is not { } parsed)
        {
            return Refuse(error!.Detail, error.Place);
        }

        var byName = new Dictionary<string, CollatedFilter>();
        foreach (var (number, filter) in parsed.Filter.Conjuncts.Index())
        {
            if (NamesIn(filter).Distinct().ToList() is not [var name] || !Name().IsMatch(name))
            {
                const string Rule = "All paths of an array filter begin with one name: a small letter, then letters and digits.";
                return Refuse($"{Rule} For lines.$[line], write {Example}.", $"/{number}");
            }

            if (!byName.TryAdd(name, new CollatedFilter(filter)))
            {
                return Refuse($"Two array filters are named '{name}'. Put their conditions into one object.", $"/{number}");
            }
        }

        return (new ArrayFilters(byName, parsed), null);

        (ArrayFilters, ValidationError?) Refuse(string detail, string place) =>
            (None, new ValidationError(detail, value.Value, JsonPointer.Shorten($"{path}/{Field}{place}")));
    }

    private static IEnumerable<string> NamesIn(Filter filter) => filter switch
    {
        Filter.AllOf(var parts) => parts.SelectMany(NamesIn),
        Filter.AnyOf(var parts) => parts.SelectMany(NamesIn),
        Filter.Negation(var part) => NamesIn(part),
        Filter.Field { Path.Names: [var name, ..] } => [name],
        _ => [""],
    };

    [GeneratedRegex(@"^[a-z][a-zA-Z0-9]*\z")]
    private static partial Regex Name();
}
