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
        new("schema", "a schema") { Definition = ("_schema", Schema) },
        new("unique", "a unique index, whose values stay") { Definition = ("_indexes/code", """{"paths":["code"],"unique":true}""") },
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

    /// <summary>A constraint, with its path below the collection; null if there is none.</summary>
    public (string Path, string Json)? Definition { get; init; }
}
