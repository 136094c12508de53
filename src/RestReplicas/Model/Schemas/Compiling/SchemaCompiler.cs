using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;
using RestReplicas.Model.Schemas.Keywords;

namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>Compiles a schema and all its subschemas, each once. They wait in a list, so that no nesting needs recursion.</summary>
internal sealed class SchemaCompiler(SchemaSource source)
{
    private const int MaxUnknownKeywords = 20;
    private const int MaxPatternHints = 10;
    private const long DfaBudget = 50_000_000;

    // More than the work takes, so that the budget also limits the memory of the result.
    private const int SchemaCost = 600;
    private const int KeywordCost = 1_200;

    private readonly OrderedDictionary<int, SchemaNode> _nodes = [];
    private readonly ByteTable<Pattern> _patterns = new();
    private readonly ReferenceResolver _references = new(source.Tree);
    private readonly WorkBudget _dfaBudget = new(DfaBudget);

    public SchemaSource Source => source;

    public Draft Draft { get; } = ReadDraft(source);

    public List<string> UnknownKeywords { get; } = [];

    public List<string> PatternHints { get; } = [];

    public SchemaNode Compile()
    {
        if (source.Tree.TypeOf(JsonTree.Root) is not (JsonTypes.Object or JsonTypes.Boolean))
        {
            throw source.Refusal(JsonTree.Root, "A schema is a JSON object, such as {\"type\":\"object\"}.");
        }

        var root = NodeAt(JsonTree.Root);
        for (var done = 0; done < _nodes.Count; done++)
        {
            var node = _nodes.GetAt(done).Value;
            node.Keywords = CompileKeywords(node.Source);
        }

        var cycles = new CycleCheck(source);
        foreach (var node in _nodes.Values)
        {
            cycles.Check(node);
            foreach (var union in node.Keywords.OfType<UnionKeyword>())
            {
                union.Prepare(source.Budget);
            }

            source.Spend(0, node.Source);
        }

        return root;
    }

    /// <summary>Returns the node of a subschema, which gets its keywords later.</summary>
    public SchemaNode Subschema(KeywordValue value) =>
        value.Type is JsonTypes.Object or JsonTypes.Boolean
            ? NodeAt(value.Index)
            : throw value.Expected("a schema (an object or a boolean)");

    public SchemaNode Resolve(KeywordValue reference) => NodeAt(_references.Resolve(reference));

    public Pattern CompilePattern(KeywordValue value)
    {
        var text = value.AsText();
        try
        {
            var pattern = _patterns.Find(text) ?? new Pattern(text, source.Budget, _dfaBudget);
            _patterns.TryAdd(text, pattern);
            PatternHints.AddRange(pattern.Hints().Except(PatternHints).Take(MaxPatternHints - PatternHints.Count).ToList());
            return pattern;
        }
        catch (FormatException e)
        {
            var advice = e.Message == NfaBuilder.TooManyRepetitions ? " Limit lengths with minLength and maxLength." : "";
            throw value.Refusal($"The keyword {value.Keyword} has a regular expression that cannot be used. {e.Message}{advice}");
        }
    }

    private static Draft ReadDraft(SchemaSource source)
    {
        var address = source.Tree.TypeOf(JsonTree.Root) == JsonTypes.Object ? source.Tree.FindMember(JsonTree.Root, "$schema"u8) : null;
        return address is { } value ? Draft.Of(new KeywordValue(source, "$schema", value)) : Draft.Draft2020;
    }

    private SchemaNode NodeAt(int value)
    {
        if (!_nodes.TryGetValue(value, out var node))
        {
            source.Spend(SchemaCost, value);
            node = _nodes[value] = new SchemaNode(value);
        }

        return node;
    }

    private Keyword[] CompileKeywords(int schema)
    {
        if (source.Tree.TypeOf(schema) == JsonTypes.Boolean)
        {
            return source.Tree.IsTrue(schema) ? [] : [FalseKeyword.Instance];
        }

        if (source.Tree.CountOf(schema) == 0)
        {
            return [];
        }

        var ignoresRules = Draft == Draft.Draft7 && source.Tree.FindMember(schema, "$ref"u8) is not null;
        var keywords = new Dictionary<string, KeywordValue>();
        foreach (var name in source.Tree.ChildrenOf(schema))
        {
            source.Spend(KeywordCost, name);
            var value = new KeywordValue(source, Wording.Shorten(source.Tree.TextOf(name)), name + 1);
            RefuseUnsupported(schema, value);
            if (!Draft.IsKnown(value.Keyword))
            {
                NoteUnknown(value.Keyword);
            }
            else if (ignoresRules && Draft.IsRule(value.Keyword))
            {
                NoteUnknown($"{value.Keyword} beside $ref");
            }
            else
            {
                keywords[value.Keyword] = value;
            }
        }

        return new KeywordCompiler(this, keywords).Compile();
    }

    private void RefuseUnsupported(int schema, KeywordValue value)
    {
        if (Draft.FindRefusal(value.Keyword) is { } refusal)
        {
            throw value.Refusal(refusal);
        }

        if (value.Keyword == "$id" && schema != JsonTree.Root)
        {
            throw value.Refusal("The keyword $id is supported only at the root. Remove it, and refer to this schema by its pointer.");
        }

        if (value.Keyword == "$schema" && Draft.Of(value) != Draft)
        {
            throw value.Refusal("The keyword $schema names another draft than that of the root. Use one draft for the whole schema.");
        }
    }

    public void NoteUnknown(string keyword)
    {
        if (UnknownKeywords.Count < MaxUnknownKeywords && !UnknownKeywords.Contains(keyword))
        {
            UnknownKeywords.Add(keyword);
        }
    }
}
