using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas.Keywords;

namespace RestReplicas.Model.Schemas.Compiling;

// The keywords that have subschemas.
internal sealed partial class KeywordCompiler
{
    private void AddObjectKeywords()
    {
        var named = Find("properties");
        var patterned = Find("patternProperties");
        var additional = FindSubschema("additionalProperties");
        if (named is not null || patterned is not null || additional is not null)
        {
            var patterns = patterned?.AsMembers()
                .Select(member => (compiler.CompilePattern(member.Name), compiler.Subschema(member.Value)));
            var schemas = ReadTable(named, (_, schema) => compiler.Subschema(schema));
            _keywords.Add(new PropertiesKeyword(schemas, [.. patterns ?? []], additional));
        }

        Add("propertyNames", value => new PropertyNamesKeyword(compiler.Subschema(value)));
        Add("dependentRequired", value => new DependenciesKeyword(ReadTable(value, ReadDependentNames)));
        Add("dependentSchemas", value => new DependenciesKeyword(ReadTable(value, (_, schema) => compiler.Subschema(schema))));
        Add("dependencies", value => new DependenciesKeyword(ReadTable(value, ReadDependency)));
    }

    private void AddArrayKeywords()
    {
        var prefix = Find("prefixItems");
        var rest = Find("items");
        var additional = Find("additionalItems");
        if (rest is { Type: JsonTypes.Array })
        {
            prefix = compiler.Draft == Draft.Draft7
                ? rest
                : throw rest.Refusal("The keyword items needs one schema in draft 2020-12. Use prefixItems for a schema at each index.");
            rest = additional;
        }

        if (prefix is not null || rest is not null)
        {
            SchemaNode[] prefixSchemas = [.. prefix?.AsItems().Select(compiler.Subschema) ?? []];
            _keywords.Add(new ItemsKeyword(prefixSchemas, rest is null ? null : compiler.Subschema(rest)));
        }

        var minContains = Find("minContains")?.AsCount() ?? 1;
        var maxContains = Find("maxContains")?.AsCount() ?? long.MaxValue;
        if (FindSubschema("contains") is { } contains)
        {
            _keywords.Add(new ContainsKeyword(contains, minContains, maxContains));
        }

        Add("uniqueItems", value => value.AsBoolean() ? new UniqueItemsKeyword() : null);
    }

    private void AddLogicKeywords()
    {
        Add("$ref", value => new AllOfKeyword([compiler.Resolve(value)]));
        Add("allOf", value => new AllOfKeyword(ReadSubschemas(value)));
        Add("anyOf", value => new UnionKeyword(ReadSubschemas(value), isExclusive: false));
        Add("oneOf", value => new UnionKeyword(ReadSubschemas(value), isExclusive: true));
        Add("not", value => new NotKeyword(compiler.Subschema(value)));
        var then = FindSubschema("then");
        var otherwise = FindSubschema("else");
        if (FindSubschema("if") is { } condition)
        {
            _keywords.Add(new ConditionKeyword(condition, then, otherwise));
        }
    }

    /// <summary>Also those that nothing refers to, so that their errors are noticed.</summary>
    private void CompileDefinitions()
    {
        foreach (var keyword in (ReadOnlySpan<string>)["$defs", "definitions"])
        {
            foreach (var (_, schema) in Find(keyword)?.AsMembers() ?? [])
            {
                compiler.Subschema(schema);
            }
        }
    }

    private SchemaNode? FindSubschema(string keyword) => Find(keyword) is { } value ? compiler.Subschema(value) : null;

    private SchemaNode[] ReadSubschemas(KeywordValue value)
    {
        SchemaNode[] schemas = [.. value.AsItems().Select(compiler.Subschema)];
        return schemas.Length == 0 ? throw value.Expected("at least one schema") : schemas;
    }

    private SchemaNode ReadDependency(KeywordValue name, KeywordValue value) =>
        value.Type == JsonTypes.Array ? ReadDependentNames(name, value) : compiler.Subschema(value);

    private static SchemaNode ReadDependentNames(KeywordValue name, KeywordValue names) =>
        new(names.Index) { Keywords = [ReadRequired(names, Wording.Quote(name.AsText()))] };

    private static ByteTable<SchemaNode> ReadTable(KeywordValue? members, Func<KeywordValue, KeywordValue, SchemaNode> read)
    {
        var table = new ByteTable<SchemaNode>();
        foreach (var (name, value) in members?.AsMembers() ?? [])
        {
            table.TryAdd(name.AsText(), read(name, value));
        }

        return table;
    }
}
