using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>The value of a keyword, or a part of it. Each method reads one type, and refuses the schema for any other.</summary>
internal sealed class KeywordValue(SchemaSource source, string keyword, int index)
{
    /// <summary>Counts beyond it are beyond any document.</summary>
    private const int MaxCountDigits = 15;

    public string Keyword => keyword;

    public int Index => index;

    public JsonTypes Type => source.Tree.TypeOf(index);

    public SchemaRefusedException Refusal(string detail) => source.Refusal(index, detail);

    public SchemaRefusedException Expected(string expectation) => Refusal($"The keyword {keyword} needs {expectation} here.");

    public bool AsBoolean() => Type == JsonTypes.Boolean ? source.Tree.IsTrue(index) : throw Expected("true or false");

    public ReadOnlySpan<byte> AsText() => Type == JsonTypes.String ? source.Tree.TextOf(index) : throw Expected("a string");

    public string AsString() => Encoding.UTF8.GetString(AsText());

    public ExactNumber AsNumber()
    {
        var number = Type == JsonTypes.Number ? new ExactNumber(source.Tree.TextOf(index).ToArray()) : throw Expected("a number");
        return Math.Abs(number.Magnitude) < ExactNumber.MaxSchemaMagnitude ? number : throw Expected("an exponent of at most 14 digits");
    }

    public long AsCount()
    {
        if (Type != JsonTypes.Number || AsNumber() is not { Sign: >= 0, IsInteger: true } number)
        {
            throw Expected("an integer that is not negative");
        }

        return number.Magnitude > MaxCountDigits ? long.MaxValue : (long)double.Parse(number.Text, CultureInfo.InvariantCulture);
    }

    public IEnumerable<KeywordValue> AsItems() =>
        Type == JsonTypes.Array ? Children().Select(item => new KeywordValue(source, keyword, item)) : throw Expected("an array");

    public IEnumerable<(KeywordValue Name, KeywordValue Value)> AsMembers() =>
        Type == JsonTypes.Object
            ? Children().Select(name => (new KeywordValue(source, keyword, name), new KeywordValue(source, keyword, name + 1)))
            : throw Expected("an object");

    private List<int> Children() => source.Tree.ChildrenOf(index).ToList();
}
