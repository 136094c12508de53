namespace RestReplicas.Clients.Tests.DotNet.Queries;

/// <summary>Draws values from small sets, so that documents and queries often have the same ones.</summary>
internal sealed class RandomValues(Random random)
{
    private static readonly DateTime Midnight = new(2026, 12, 22, 0, 0, 0, DateTimeKind.Unspecified);

    private static readonly string[] Texts =
    [
        "", "a", "A", "ab", "null", "true", "10", "10.0", "Smith, John", " a", "a&b=c#d+%20", "\"a\"", "a\\",
        "İı", "Müller", "日本", "a\nb", "MÜLLER", "k", "\u212a", " \u0085", "\ufeff", "a.*", "a\n",
    ];

    private static readonly long[] Ticks =
    [
        -TimeSpan.TicksPerHour, -1, 0, 0, 1, 5_000_000, 5_500_000, TimeSpan.TicksPerSecond, TimeSpan.TicksPerHour, TimeSpan.TicksPerDay,
    ];

    /// <summary>Whether the program keeps local times, and not times in UTC. Both kinds of programs also have unspecified ones.</summary>
    public bool HasLocalTimes { get; init; }

    public T Of<T>(params T[] values) => values[random.Next(values.Length)];

    public T[] Several<T>(Func<T> draw) => [.. Enumerable.Range(0, random.Next(4)).Select(_ => draw())];

    public T? OrNull<T>(T value)
        where T : struct => random.Next(4) == 0 ? null : value;

    public bool Truth() => Of(true, false);

    public string Text() => Of(Texts);

    public string? TextOrNull() => random.Next(4) == 0 ? null : Text();

    public int Number() => Of(-10, -1, 0, 0, 1, 2, 9, 10, 300);

    public long Serial() => Of(long.MinValue, -1, 0, 9_007_199_254_740_992, 9_007_199_254_740_993, long.MaxValue);

    public decimal Price() => Of(-1.5m, 0m, 0.00m, 1m, 1.00m, 1.5m, 2.4m, 9.95m, 1234.5m, 1e-28m, decimal.MaxValue);

    public double Weight() => Of(-1e300, -0.5, 0, 0.1, 0.1 + 0.2, 0.3, 1e-7, 2, 1e21);

    public float Ratio() => Of(-0.5f, 0f, 0.1f, 0.3f, 2f);

    public char Grade() => Of('A', 'a', '"', '5', 'é');

    public Stage Stage() => Of(Enum.GetValues<Stage>());

    public DateTimeOffset Instant() =>
        new DateTimeOffset(Midnight.AddTicks(Of(Ticks)), TimeSpan.Zero).ToOffset(TimeSpan.FromHours(Of(-8, 0, 5.5)));

    public DateTime Time()
    {
        var kind = HasLocalTimes ? DateTimeKind.Local : Of(DateTimeKind.Utc, DateTimeKind.Unspecified);
        return DateTime.SpecifyKind(Midnight.AddTicks(Of(Ticks)), kind);
    }

    public DateOnly Day() => Of(DateOnly.MinValue, new(999, 1, 1), new(2026, 2, 10), new(2026, 10, 2));

    public TimeOnly TimeOfDay() => TimeOnly.FromDateTime(Midnight.AddTicks(Of(Ticks)));

    public TimeSpan Duration() => new(Of(Ticks));

    public Guid Key() => new($"{Of("00000000", "7fffffff", "80000000")}-{Of("0000", "f000")}-0000-0000-000000000000");

    public Code Code() => new(Of(0, 1, 2));

    public string Store() => Of("North", "southEast", "a.b", "0");

    public Article Article() => new()
    {
        Name = Text(),
        Note = TextOrNull(),
        Odd = Text(),
        Limit = Number(),
        Rank = OrNull(Number()),
        Shelf = Of<byte>(0, 1, 255),
        Serial = Serial(),
        Price = Price(),
        Discount = OrNull(Price()),
        Weight = Weight(),
        Ratio = Ratio(),
        Grade = Grade(),
        IsActive = Truth(),
        IsChecked = OrNull(Truth()),
        Stage = Stage(),
        NamedStage = OrNull(Stage()),
        SoldAt = Instant(),
        MadeAt = HasLocalTimes && Truth() ? DateTime.SpecifyKind(Time(), DateTimeKind.Unspecified) : Time(),
        Day = OrNull(Day()),
        Opens = TimeOfDay(),
        Warranty = Duration(),
        Key = Key(),
        Code = Code(),
        Maker = Of(null, new Maker(Text(), OrNull(Number())), new Maker(Text(), OrNull(Number()))),
        Tags = [.. Several(Text)],
        Sizes = Several(Number),
        Plan = Text(),
        Quota = Of(1, 9, 10),
        Lines = [.. Several(() => new Line(TextOrNull(), Of(1, 2, 10)) { Marks = [.. Several(TextOrNull)] })],
        Shape = Of<Shape?>(null, new Circle(Number()) { Color = Text() }, new Ring(Number()), new Square(Number())),
        Stock = Several(Store).Distinct().ToDictionary(store => store, _ => Number()),
    };

    /// <summary>Removes some fields at all levels, as if an earlier type had written the document.</summary>
    public void RemoveFields(JsonNode? node)
    {
        if (node is JsonArray elements)
        {
            elements.ToList().ForEach(RemoveFields);
        }
        else if (node is JsonObject fields)
        {
            foreach (var (name, value) in fields.ToList())
            {
                RemoveFields(value);
                if (name != "$type" && random.Next(4) == 0)
                {
                    fields.Remove(name);
                }
            }
        }
    }
}
