using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Definitions;

/// <summary>
/// An index or the schema of a collection, in the form that exports have. Only a plain index on one path has a <c>path</c> there.
/// </summary>
internal abstract record Definition(string Name)
{
    /// <summary>The name of a collection's schema. No index can have this name.</summary>
    public const string SchemaName = "_schema";

    /// <summary>Whether writes must obey the definition.</summary>
    public bool IsConstraint => this is Schema or Index { IsUnique: true };

    /// <summary>The definition for messages: <c>unique index night</c>.</summary>
    public string Title => this switch
    {
        { Name: SchemaName } => "schema",
        Index { IsUnique: true } => $"unique index {Name}",
        _ => $"index {Name}",
    };

    /// <summary>Reads a definition of an export. Returns null if it is not valid, or has members that this release does not know.</summary>
    public static Definition? Read(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        var members = json.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null).Select(member => member.Name);
        var others = members.Where(member => member != "name").ToList();
        try
        {
            var name = json.GetProperty("name").GetString() ?? "";
            var isIndex = Api.Http.Parameters.NameRules.CheckIndex(name) is null;
            return others switch
            {
                ["deleted"] when (isIndex || name == SchemaName) && json.GetProperty("deleted").GetBoolean() => new Removal(name),
                ["schema"] when name == SchemaName => new Schema(json.GetProperty("schema").GetRawText()),
                _ when isIndex && others.TrueForAll(Index.Fields.Contains) => Index.Of(json),
                _ => null,
            };
        }
        catch (Exception error) when (error is KeyNotFoundException or InvalidOperationException)
        {
            return null; // a member is missing, or has another type
        }
    }

    /// <summary>Returns the definition as an export has it, in one line.</summary>
    public string ToJson() => this switch
    {
        Index index => $"{{\"name\":\"{Name}\",{index.ToBody()[1..]}",
        Schema schema => $"{{\"name\":\"{Name}\",\"schema\":{schema.Json}}}",
        _ => $"{{\"name\":\"{Name}\",\"deleted\":true}}",
    };

    public sealed record Index(string Name, params IReadOnlyList<string> Paths) : Definition(Name)
    {
        /// <summary>The fields that an index may have beside its name.</summary>
        public static readonly string[] Fields = ["path", "paths", "unique", "ignoreCase", "where", "filter"];

        public bool IsUnique { get; init; }

        public bool IgnoresCase { get; init; }

        /// <summary>The filters of a unique index, written as in a URL; null if it has none.</summary>
        public string? Where { get; init; }

        /// <summary>The JSON filter of a unique index, in one line; null if it has none.</summary>
        public string? Filter { get; init; }

        /// <summary>Whether this is a plain index on one path.</summary>
        public bool IsSimple => this is { Paths: [_], IsUnique: false, IgnoresCase: false, Where: null, Filter: null };

        /// <summary>Reads an index of an export, or of a node's answer.</summary>
        public static Index Of(JsonElement json)
        {
            JsonElement[] paths = Member("paths") is { } several ? [.. several.EnumerateArray()] : [json.GetProperty("path")];
            return new(json.GetProperty("name").GetString()!, [.. paths.Select(path => path.GetString() ?? "")])
            {
                IsUnique = Member("unique")?.GetBoolean() ?? false,
                IgnoresCase = Member("ignoreCase")?.GetBoolean() ?? false,
                Where = Member("where")?.GetString(),
                Filter = Member("filter") is { } filter ? OneLineOf(filter) : null,
            };

            JsonElement? Member(string name) =>
                json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
        }

        /// <summary>Returns the body of the request that defines the index.</summary>
        public string ToBody()
        {
            if (IsSimple)
            {
                return $"{{\"path\":{Quoted(Paths[0])}}}";
            }

            var unique = IsUnique ? ",\"unique\":true" : "";
            var ignoreCase = IgnoresCase ? ",\"ignoreCase\":true" : "";
            var where = Where is null ? "" : $",\"where\":{Quoted(Where)}";
            var filter = Filter is null ? "" : $",\"filter\":{Filter}";
            return $"{{\"paths\":[{string.Join(',', Paths.Select(Quoted))}]{unique}{ignoreCase}{where}{filter}}}";
        }

        private static string OneLineOf(JsonElement filter) => filter.ValueKind == JsonValueKind.Object
            ? Encoding.UTF8.GetString(ReadableJson.Compact(Encoding.UTF8.GetBytes(filter.GetRawText())))
            : throw new InvalidOperationException("A filter is an object.");

        private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text, ReadableJson.Encoder)}\"";
    }

    /// <param name="Json">The JSON Schema, in one line.</param>
    public sealed record Schema(string Json) : Definition(SchemaName);

    /// <summary>Deletes the index with this name, or the schema.</summary>
    public sealed record Removal(string Name) : Definition(Name);
}
