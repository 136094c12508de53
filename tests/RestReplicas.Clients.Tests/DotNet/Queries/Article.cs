namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>The names sort differently from the numbers.</summary>
internal enum Stage
{
    Open,
    Paid,
    InTransit,
    Cancelled,
}

/// <summary>A document with a member of each kind that queries treat differently.</summary>
internal sealed record Article
{
    public string Name { get; set; } = "";

    public string? Note { get; init; }

    [JsonPropertyName("-odd.name [&=]/~")]
    public string Odd { get; set; } = "";

    /// <summary>Has the name of a parameter of lists.</summary>
    public int Limit { get; init; }

    public int? Rank { get; init; }

    public byte Shelf { get; init; }

    public long Serial { get; init; }

    public decimal Price { get; init; }

    public decimal? Discount { get; init; }

    public double Weight { get; init; }

    public float Ratio { get; init; }

    public char Grade { get; init; }

    public bool IsActive { get; init; }

    public bool? IsChecked { get; init; }

    public Stage Stage { get; init; }

    [JsonConverter(typeof(JsonStringEnumConverter<Stage>))]
    public Stage? NamedStage { get; init; }

    public DateTimeOffset SoldAt { get; init; }

    public DateTime MadeAt { get; init; }

    public DateOnly? Day { get; init; }

    public TimeOnly Opens { get; init; }

    public TimeSpan Warranty { get; init; }

    public Guid Key { get; init; }

    public Code Code { get; init; }

    public Maker? Maker { get; init; }

    public List<string> Tags { get; set; } = [];

    public int[] Sizes { get; set; } = [];

    public Dictionary<string, int> Stock { get; set; } = [];

    public string? Plan { get; set; } = "ab";

    /// <summary>Generated code ignores the initializer of an <c>init</c> property.</summary>
    public int Quota { get; init; } = 9;

    public List<Line> Lines { get; set; } = [new("a")];

    public Shape? Shape { get; init; }

    [JsonIgnore]
    public string Secret { get; set; } = "";
}

internal sealed record Maker(string HomeTown, int? Founded);

internal sealed record Line(string? Sku, int Count = 1)
{
    public List<string?> Marks { get; set; } = ["a"];
}

[JsonDerivedType(typeof(Circle), "circle")]
[JsonDerivedType(typeof(Ring), "ring")]
[JsonDerivedType(typeof(Square), 4)]
internal abstract record Shape
{
    public string Color { get; set; } = "A";
}

internal record Circle(int Radius) : Shape;

internal sealed record Ring(int Radius) : Circle(Radius);

internal sealed record Square(int Side) : Shape;

/// <summary>An id with a type and a converter of its own.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct Code(int Value)
{
    internal sealed class Converter : JsonConverter<Code>
    {
        public override Code Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(int.Parse(reader.GetString().AsSpan(1), CultureInfo.InvariantCulture));

        public override void Write(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) =>
            writer.WriteStringValue(string.Create(CultureInfo.InvariantCulture, $"#{value.Value}"));
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseUpper, UseStringEnumConverter = true)]
[JsonSerializable(typeof(Article))]
internal sealed partial class ArticleJson : JsonSerializerContext;
