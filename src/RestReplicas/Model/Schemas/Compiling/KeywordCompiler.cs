using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas.Keywords;

namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>Compiles the keywords of one schema object. This file has those without subschemas.</summary>
internal sealed partial class KeywordCompiler(SchemaCompiler compiler, Dictionary<string, KeywordValue> values)
{
    /// <summary>For each byte of a listed value, so that the budget also limits the memory for them.</summary>
    private const int KeptByteCost = 20;

    private const int ListedValueCost = 300;
    private const int MaxFormatName = 30;

    private readonly List<Keyword> _keywords = [];

    /// <summary>Returns the keywords in the order of checking, which is also the order of errors.</summary>
    public Keyword[] Compile()
    {
        CheckTexts("title", "description");
        Add("type", ReadType);
        Add("const", value => ReadEnum([value]));
        Add("enum", value => ReadEnum(value.AsItems()));
        Add("minimum", value => new BoundKeyword(value.AsNumber(), isMinimum: true, isExclusive: false));
        Add("maximum", value => new BoundKeyword(value.AsNumber(), isMinimum: false, isExclusive: false));
        Add("exclusiveMinimum", value => new BoundKeyword(value.AsNumber(), isMinimum: true, isExclusive: true));
        Add("exclusiveMaximum", value => new BoundKeyword(value.AsNumber(), isMinimum: false, isExclusive: true));
        Add("multipleOf", ReadMultipleOf);
        AddSize(JsonTypes.String, "minLength", "maxLength");
        AddSize(JsonTypes.Array, "minItems", "maxItems");
        AddSize(JsonTypes.Object, "minProperties", "maxProperties");
        Add("format", ReadFormat);
        Add("pattern", value => new PatternKeyword(compiler.CompilePattern(value)));
        Add("required", value => ReadRequired(value, cause: null));
        AddObjectKeywords();
        AddArrayKeywords();
        AddLogicKeywords();
        CompileDefinitions();
        return [.. _keywords];
    }

    private KeywordValue? Find(string keyword) => values.GetValueOrDefault(keyword);

    private void Add(string keyword, Func<KeywordValue, Keyword?> read)
    {
        if (Find(keyword) is { } value && read(value) is { } compiled)
        {
            _keywords.Add(compiled);
        }
    }

    /// <summary>An object there is the schema of a member with that name, around which <c>properties</c> is missing.</summary>
    private void CheckTexts(params ReadOnlySpan<string> annotations)
    {
        foreach (var keyword in annotations)
        {
            if (Find(keyword) is { Type: not JsonTypes.String } value)
            {
                throw value.Refusal($"The keyword {keyword} needs a string here. The schemas of fields belong in properties.");
            }
        }
    }

    private Keyword? ReadFormat(KeywordValue value)
    {
        var format = FormatKeyword.Find(value.AsString());
        if (format is null)
        {
            compiler.NoteUnknown($"format {string.Concat(value.AsString().EnumerateRunes().Take(MaxFormatName))}");
        }

        return format;
    }

    private void AddSize(JsonTypes type, string minKeyword, string maxKeyword)
    {
        var min = Find(minKeyword)?.AsCount();
        var max = Find(maxKeyword)?.AsCount();
        if (min is not null || max is not null)
        {
            _keywords.Add(new SizeKeyword(type, min ?? 0, max ?? long.MaxValue));
        }
    }

    private static TypeKeyword ReadType(KeywordValue value)
    {
        var types = JsonTypes.None;
        foreach (var name in value.Type == JsonTypes.Array ? value.AsItems() : [value])
        {
            types |= name.AsString() switch
            {
                "object" => JsonTypes.Object,
                "array" => JsonTypes.Array,
                "string" => JsonTypes.String,
                "number" => JsonTypes.Number,
                "integer" => JsonTypes.Integer,
                "boolean" => JsonTypes.Boolean,
                "null" => JsonTypes.Null,
                _ => throw name.Expected("object, array, string, number, integer, boolean or null"),
            };
        }

        return types == JsonTypes.None ? throw value.Expected("at least one type") : new(types);
    }

    private EnumKeyword ReadEnum(IEnumerable<KeywordValue> listed)
    {
        var source = compiler.Source;
        var table = new ByteTable<bool>();
        var types = JsonTypes.None;
        var examples = new List<string>();
        foreach (var value in listed)
        {
            var canonical = source.Canonical.Write(value.Index);
            source.Spend(ListedValueCost + ((long)canonical.Length * KeptByteCost), value.Index);
            types |= value.Type;
            if (table.TryAdd(canonical, true) && examples.Count <= Wording.MaxListed)
            {
                examples.Add(Wording.Value(source.Tree, value.Index));
            }
        }

        return new(table, types, [.. examples]);
    }

    private static MultipleOfKeyword ReadMultipleOf(KeywordValue value) =>
        value.AsNumber() is { Sign: > 0, DigitCount: <= MultipleOfKeyword.MaxDigits } divisor
            ? new(divisor)
            : throw value.Expected($"a number above 0 with at most {MultipleOfKeyword.MaxDigits} significant digits");

    private static RequiredKeyword ReadRequired(KeywordValue value, string? cause)
    {
        if (value.Type != JsonTypes.Array)
        {
            throw value.Refusal($"The keyword {value.Keyword} needs an array of names, and belongs to the object that has these fields.");
        }

        var names = new ByteTable<bool>();
        foreach (var name in value.AsItems())
        {
            names.TryAdd(name.AsText(), true);
        }

        return new(names, cause);
    }
}
