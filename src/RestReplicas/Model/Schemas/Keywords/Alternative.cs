using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>A schema of <c>anyOf</c> or <c>oneOf</c>, with what a value needs in order to fit it at all.</summary>
internal sealed class Alternative
{
    /// <summary>So many of the first members of each alternative may be the discriminator.</summary>
    private const int MaxSearchedMembers = 32;

    private const int SearchCost = 400;

    public Alternative(SchemaNode schema, byte[]? discriminator, WorkBudget budget)
    {
        Schema = schema;
        Values = schema.Find<EnumKeyword>();
        Types = schema.Find<TypeKeyword>()?.Types ?? (Values is { Types: not JsonTypes.None } ? Values.Types : JsonTypes.Any);
        if (discriminator is not null)
        {
            Tags = schema.Find<PropertiesKeyword>()?.Named.Find(discriminator, budget)?.Find<EnumKeyword>();
        }
    }

    public SchemaNode Schema { get; }

    public JsonTypes Types { get; }

    /// <summary>The only values that can fit, if the schema lists them.</summary>
    public EnumKeyword? Values { get; }

    /// <summary>The only values that the discriminator can have, if the schema lists them.</summary>
    public EnumKeyword? Tags { get; }

    /// <summary>Returns the name of the member whose listed values differ most between the schemas, or null.</summary>
    public static byte[]? FindDiscriminator(SchemaNode[] schemas, WorkBudget budget)
    {
        var tagsByName = new Dictionary<byte[], HashSet<string>>(ByteComparer.Instance);
        var members = schemas.SelectMany(schema => schema.Find<PropertiesKeyword>()?.Named.Entries.Take(MaxSearchedMembers) ?? []);
        foreach (var (name, schema) in members.TakeWhile(member => budget.Spend(SearchCost + (2L * member.Key.Length))))
        {
            if (schema.Find<EnumKeyword>() is { Examples: [var tag, ..] })
            {
                tagsByName.TryAdd(name, []);
                tagsByName[name].Add(tag);
            }
        }

        return tagsByName.Where(entry => entry.Value.Count > 1).OrderByDescending(entry => entry.Value.Count).FirstOrDefault().Key;
    }

    public bool AdmitsType(JsonTypes type) => (Types & (type == JsonTypes.Number ? type | JsonTypes.Integer : type)) != 0;

    /// <param name="tag">The value of the discriminator, if the document has one.</param>
    public bool AdmitsTag(Evaluation run, int? tag) => tag is null || Tags is null || Tags.Contains(run, tag.Value);
}
