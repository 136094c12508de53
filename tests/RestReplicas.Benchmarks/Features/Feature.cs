namespace RestReplicas.Benchmarks.Features;

/// <summary>A way to set up a cluster.</summary>
/// <param name="Word">The name for <c>--only</c>.</param>
internal sealed record Feature(string Word, string Name)
{
    public static readonly Feature Defaults = new("defaults", "default settings");

    public static readonly IReadOnlyList<Feature> All =
    [
        Defaults,
        new("tls", "TLS between the nodes") { HasPeerTls = true },
        new("no-history", "without history") { Settings = new Dictionary<string, string?> { ["History__Keep"] = "00:00:00" } },
        new("schema", "a schema") { Definitions = [("_schema", Schema)] },
        new("unique", "a unique index, whose values stay") { Definitions = [("_indexes/code", """{"paths":["code"],"unique":true}""")] },
        new("indexes", "three indexes, whose values stay") { Definitions = [Index("code"), Index("name"), Index("text")] },
    ];

    private const string Schema = """
        {
          "type": "object",
          "required": ["code", "name", "text"],
          "additionalProperties": false,
          "properties": {
            "code": { "type": "string", "pattern": "^[0-9]+$" },
            "name": { "type": "string", "minLength": 1 },
            "text": { "type": "string", "maxLength": 1000 }
          }
        }
        """;

    public bool HasPeerTls { get; init; }

    public IReadOnlyDictionary<string, string?>? Settings { get; init; }

    /// <summary>Indexes and constraints, with their paths below the collection.</summary>
    public IReadOnlyList<(string Path, string Json)> Definitions { get; init; } = [];

    private static (string Path, string Json) Index(string path) => ($"_indexes/{path}", $$"""{"path":"{{path}}"}""");
}
