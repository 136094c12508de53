using RestReplicas.Api.Errors;
using RestReplicas.Documents.Json;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Http.Parameters;

/// <summary>
/// A query in JSON, converted to the parameters that the same query has in a URL. Unknown fields are errors, because a misspelt
/// <c>where</c> must not select all documents. Generated clients write null, false or [] for each field that a program has not set.
/// </summary>
public sealed class QueryBody
{
    public const int MaxBytes = 1 << 20;

    /// <summary>The limit of a field that is a parameter. It is that of a URL, which bounds the work for these values.</summary>
    public const int MaxParameterBytes = 8192;

    /// <summary>The JSON levels that a query may have around a value: two for each level of conditions, and a few for operators.</summary>
    private const int JsonLevelsOfQuery = 72;

    private const int MaxShownName = 64;

    private readonly List<KeyValuePair<string, string>> _parameters = [];

    private QueryBody(QueryRoute route, byte[] json)
    {
        Route = route;
        Text = json;
    }

    public QueryRoute Route { get; }

    public ReadOnlyMemory<byte> Text { get; }

    /// <summary>The size of the body in bytes.</summary>
    public int Length => Text.Length;

    /// <summary>The fields that have no property of their own, by <see cref="QueryField.Parameter"/>.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Parameters => _parameters;

    /// <summary>The JSON object of <c>where</c>; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Where { get; private set; }

    /// <summary>The object or array of <c>patch</c>; null if there is none.</summary>
    public JsonSlice? Patch { get; private set; }

    /// <summary>The JSON object of <c>update</c>; null if there is none.</summary>
    public JsonSlice? Update { get; private set; }

    /// <summary>The array of <c>arrayFilters</c>; null if there is none.</summary>
    public JsonSlice? ArrayFilters { get; private set; }

    /// <summary>The JSON object of <c>schema</c>; null if there is none.</summary>
    public JsonSlice? Schema { get; private set; }

    /// <summary>Whether the body is valid, and no field has a value.</summary>
    public bool IsBlank => Fault is null && _parameters.Count == 0 && Where.IsEmpty && Patch is null && Update is null && Schema is null;

    /// <summary>The first error; null if there is none.</summary>
    public Problem? Fault { get; private set; }

    public static QueryBody Parse(QueryRoute route, byte[] json, DocumentOptions limits)
    {
        var body = new QueryBody(route, json);
        body.Fault = DocumentValidator.FindFault(json, limits.MaxDepth + JsonLevelsOfQuery, anyRoot: true) is { } malformed
            ? Problems.InvalidQuery(malformed)
            : body.ReadFields(json);
        return body;
    }

    /// <summary>Returns the name of a field with a filter, in a body of any content; null if there is none.</summary>
    /// <param name="mayBeDocument">Whether only a <c>where</c> with conditions counts, because a document may have such fields.</param>
    public static string? FindFilter(byte[] json, bool mayBeDocument)
    {
        var reader = new Utf8JsonReader(json, ValueKey.Deep);
        try
        {
            while (reader.Read())
            {
                var name = reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 } ? reader.GetString() : null;
                var isFilter = (name?.ToUpperInvariant(), mayBeDocument) switch
                {
                    ("WHERE", true) => Next(ref reader) == JsonTokenType.StartObject && Next(ref reader) == JsonTokenType.PropertyName,
                    ("WHERE" or "FILTERS", false) => Next(ref reader) != JsonTokenType.Null,
                    _ => false,
                };
                if (isFilter)
                {
                    return name;
                }
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The body is not JSON.
        }

        return null;

        static JsonTokenType Next(ref Utf8JsonReader reader) => reader.Read() ? reader.TokenType : JsonTokenType.None;
    }

    private Problem? ReadFields(byte[] json)
    {
        if (JsonSlice.KindOf(json) == JsonValueKind.Null && Route.IsBodyOptional)
        {
            return null;
        }

        if (JsonSlice.KindOf(json) != JsonValueKind.Object)
        {
            var detail = $"The body must be a JSON object, such as {Route.Example}.";
            return Problems.InvalidQuery(new(detail, 0, ""));
        }

        // Parse one field more than the route has. No name occurs twice, so that is enough to find an unknown field.
        using var query = JsonTree.ParseTop(json, maxChildren: Route.Fields.Count + 1);
        foreach (var member in query.ChildrenOf(JsonTree.Root))
        {
            var name = query.StringOf(member);
            var value = query.SliceOf(member + 1);
            var field = Route.Fields.FirstOrDefault(known => known.Name == name);
            var error = field is null ? QueryFieldAdvice.Of(name, Route) : Read(field, value);
            if (error is not null)
            {
                var shown = name.Length > MaxShownName ? "" : name;
                var path = shown.Length == 0 ? "" : $"/{JsonPointer.Escape(shown)}";
                return Problems.InvalidQuery(new(error, value, path)) with { Parameter = shown.Length == 0 ? null : shown };
            }
        }

        return null;
    }

    /// <summary>Returns the error in the value, or null.</summary>
    private string? Read(QueryField field, JsonSlice value)
    {
        if (value.Kind == JsonValueKind.Null)
        {
            return null;
        }

        if (!field.Takes(value.Kind))
        {
            var isJsonFilter = field == QueryField.Filters && value.Kind == JsonValueKind.Object;
            return isJsonFilter ? $"{field.Rule} A filter in JSON is named 'where'." : field.Rule;
        }

        switch (field.Type)
        {
            case QueryFieldType.Filter:
                Where = value.Text;
                return null;
            case QueryFieldType.Patch:
                Patch = value;
                return null;
            case QueryFieldType.Update:
                Update = value;
                return null;
            case QueryFieldType.ArrayFilters:
                ArrayFilters = value;
                return null;
            case QueryFieldType.Schema:
                Schema = value;
                return null;
            default:
                return value.Text.Length > MaxParameterBytes
                    ? $"'{field.Name}' has at most {MaxParameterBytes} bytes, as in a URL. Only 'where', 'patch' and 'update' take more."
                    : ReadParameter(field, value);
        }
    }

    private string? ReadParameter(QueryField field, JsonSlice value)
    {
        using var tree = JsonTree.ParseTop(value.Text);
        if (value.Kind == JsonValueKind.False || (value.Kind == JsonValueKind.Array && tree.CountOf(JsonTree.Root) == 0))
        {
            return null;
        }

        var text = value.Kind == JsonValueKind.Array ? JoinPaths(tree) : tree.StringOf(JsonTree.Root);
        if (text is null)
        {
            return field.Rule;
        }

        _parameters.Add(new(field.Parameter, text));
        return null;
    }

    /// <summary>Joins paths with commas. A comma inside an element is part of a name. Returns null if an element is no path.</summary>
    private static string? JoinPaths(JsonTree array)
    {
        var paths = new List<string>();
        foreach (var element in array.ChildrenOf(JsonTree.Root))
        {
            if (array.TypeOf(element) != JsonTypes.String)
            {
                return null;
            }

            paths.Add(string.Join(@"\,", FieldPath.SplitList(array.StringOf(element))));
        }

        // A backslash at the end of an element would escape the comma after it.
        var joined = string.Join(',', paths);
        return FieldPath.SplitList(joined).Count == paths.Count ? joined : null;
    }
}
