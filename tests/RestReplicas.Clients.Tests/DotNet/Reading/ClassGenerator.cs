using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>A type with the property <c>Visits</c>, and a method <c>Create</c> that gives all other properties a value.</summary>
/// <param name="IsReadable">Whether the manual promises that <c>PreserveStoredValues</c> reads it.</param>
/// <param name="Size">The number of its values, with those of the types in it.</param>
/// <param name="Misfits">For each value in it whose type can be created.</param>
internal sealed record GeneratedClass(string Name, string Source, bool IsReadable, int Size, IReadOnlyList<Misfit> Misfits)
{
    /// <summary>Whether the serializer can create all types in it.</summary>
    public bool IsCreatable { get; init; }
}

/// <summary>A stored value that does not fit its property.</summary>
/// <param name="Path">The names and indexes that lead to it.</param>
/// <param name="IsReadByDefault">Whether each property on the path is read without <c>PreserveStoredValues</c>.</param>
internal sealed record Misfit(string[] Path, string Json, bool IsReadByDefault = true);

/// <summary>Writes classes in the shapes that programs use, and compiles them.</summary>
internal sealed class ClassGenerator(Random random)
{
    private const string Prelude = """
        using System;
        using System.Collections.Concurrent;
        using System.Collections.Generic;
        using System.Collections.Immutable;
        using System.Text.Json.Serialization;
        public struct Fill { }
        public interface IShape { int Side { get; } }
        public record Square(int Side) : IShape;
        public record Frame(IShape Shape);
        public readonly record struct Money(decimal Amount, string Currency);
        public class Slug(string text) { public string Value { get; } = text; }
        public class Email { Email(string v) => Value = v; public string Value { get; } public static Email Of(string v) => new(v); }

        """;

    private static readonly Value[] Values =
    [
        new("int", "7", "1") { Misfits = [new([], "3000000000"), new([], "1.5"), new([], "null")] },
        new("bool", "false", "true"),
        new("decimal?", "null", "2.5m"),
        new("string", "\"JPY\"", "\"EUR\"") { Misfits = [new([], "7")] },
        new("Guid", "Guid.NewGuid()", "Guid.NewGuid()"),
        new("DateTime", "DateTime.UnixEpoch", "DateTime.UtcNow"),
        new("DayOfWeek", "DayOfWeek.Friday", "DayOfWeek.Monday"),
        new("Money", "new(1.50m, \"JPY\")", "new(0, \"EUR\")") { Misfits = [new(["amount"], "\"much\"")] },
        new("int[]", "[3, 1]", "[]"),
        new("List<int>", "[3, 1, 3]", "[9]") { Misfits = [new(["1"], "\"one\"")] },
        new("List<int>", "[]", "[9]"),
        new("IReadOnlyList<string>", "[\"b\", \"a\"]", "[]"),
        new("ImmutableList<int>", "[3, 1]", "[]"),
        new("HashSet<string>", "[\"b\", \"a\"]", "new(StringComparer.OrdinalIgnoreCase)"),
        new("SortedSet<int>", "[3, 1]", "[]"),
        new("Queue<int>", "new(new[] { 3, 1 })", "new()"),
        new("Dictionary<string, int>", "new() { [\"b\"] = 1, [\"a\"] = 2 }", "[]"),
        new("ConcurrentDictionary<int, int>", "new() { [75] = 1, [1] = 2, [38] = 3 }", "new()"),
        new("Stack<int>", "new(new[] { 1, 2, 3 })", "new()"),
        new("List<Stack<int>>", "[new(new[] { 1, 2 })]", "[]", IsReadable: false),
        new("Slug", "new(\"tea\")", "new(\"none\")", IsReadable: false) { IsCreatable = false },
        new("Email", "Email.Of(\"ann\")", "Email.Of(\"nobody\")", IsReadable: false) { IsCreatable = false },
        new("Frame", "new(new Square(2))", "new(Shape: null)", IsReadable: false) { IsCreatable = false },
    ];

    private static readonly Shape[] Shapes =
    [
        new("public TYPE NAME { get; set; } = INITIAL;"),
        new("public TYPE NAME { get; init; } = INITIAL;"),
        new("public TYPE NAME { get; private set; } = INITIAL;"),
        new("public TYPE NAME { get; protected init; } = INITIAL;"),
        new("[JsonInclude] public TYPE NAME { get; internal set; } = INITIAL;"),
        new("public TYPE NAME { get; } = INITIAL;", IsReadByDefault: false),
        new("[JsonInclude] public TYPE NAME { get; } = INITIAL;"),
        new("readonly TYPE _NAME = INITIAL; [JsonInclude] public TYPE NAME => _NAME;"),
        new("TYPE _NAME = INITIAL; public TYPE NAME { get => _NAME; private set => _NAME = value; }", ReadsStacks: false),
        new("readonly TYPE _NAME = INITIAL; public TYPE NAME => _NAME;", IsReadable: false, IsReadByDefault: false),
        new("TYPE _NAME = INITIAL; public TYPE NAME => _NAME;", IsReadable: false, IsReadByDefault: false),
        new("public TYPE NAME { get; }", ReadsStacks: false, IsParameter: true),
        new("public TYPE NAME { get; private set; }", ReadsStacks: false, IsParameter: true),
    ];

    private static readonly string[] ExtensionSetters = ["set;", "private set;", ""];

    private readonly List<GeneratedClass> _classes = [];

    public IReadOnlyList<GeneratedClass> Classes => _classes;

    public void Add()
    {
        var name = $"C{_classes.Count}";
        var kind = Choose(["class", "record"]);
        var properties = Enumerable.Range(0, random.Next(1, 4)).Select(number => CreateProperty($"P{_classes.Count}x{number}")).ToList();
        var inherited = properties.FindAll(property => !property.Shape.IsParameter && random.Next(4) == 0);
        var own = properties.Except(inherited).ToList();
        var parameters = own.FindAll(property => property.Shape.IsParameter);
        var hasOthers = random.Next(4) == 0;
        var others = $$"""[JsonExtensionData] public Dictionary<string, object> Others { get; {{Choose(ExtensionSetters)}} } = [];""";
        var source = $$"""
            public {{kind}} BaseOf{{name}}
            {
                protected BaseOf{{name}}() { }
                protected BaseOf{{name}}(Fill _) { {{string.Concat(inherited.Select(property => property.Assignment))}} }
                {{string.Join(' ', inherited.Select(property => property.Declaration))}}
            }

            public {{kind}} {{name}} : BaseOf{{name}}
            {
                public {{name}}({{string.Join(", ", parameters.Select(property => $"{property.Value.Type} {property.Name}"))}})
                {
                    {{string.Concat(parameters.Select(property => $"this.{property.Name} = {property.Name};"))}}
                }

                {{name}}(Fill fill) : base(fill)
                {
                    {{string.Concat(own.Select(property => property.Assignment))}} {{(hasOthers ? "Others[\"extra\"] = 1;" : "")}}
                }

                public int Visits { get; set; }
                {{string.Join("\n    ", own.Select(property => property.Declaration))}}
                {{(hasOthers ? others : "")}}
                public static {{name}} Create() => new(new Fill());
            }

            """;
        var isReadable = properties.TrueForAll(each => each.IsReadable);
        var size = properties.Sum(each => each.Value.Size);
        var isCreatable = properties.TrueForAll(each => each.Value.IsCreatable);
        _classes.Add(new(name, source, isReadable, size, [.. properties.SelectMany(each => each.Misfits)]) { IsCreatable = isCreatable });
    }

    public Assembly Compile()
    {
        var source = CSharpSyntaxTree.ParseText(Prelude + string.Concat(_classes.Select(each => each.Source)));
        var libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path));
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create("Generated", [source], libraries, new(OutputKind.DynamicallyLinkedLibrary)).Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Take(5)));
        return Assembly.Load(image.ToArray());
    }

    private Property CreateProperty(string name)
    {
        var small = _classes.FindAll(each => each.Size < 10);
        var value = small is not [] && random.Next(4) == 0 ? Nest(Choose(small)) : Choose(Values);
        return new(name, Choose(Shapes), random.Next(3) == 0 ? value with { Initial = "default" } : value);
    }

    private Value Nest(GeneratedClass inner)
    {
        var sample = $"{inner.Name}.Create()";
        Value[] values =
        [
            new(inner.Name, sample, sample) { Misfits = Below() },
            new($"List<{inner.Name}>", $"[{sample}, {sample}]", "[]") { Misfits = Below("1") },
            new($"Dictionary<string, {inner.Name}>", $$"""new() { ["a"] = {{sample}} }""", "[]") { Misfits = Below("a") },
        ];
        return Choose(values) with { IsReadable = inner.IsReadable, IsCreatable = inner.IsCreatable, Size = inner.Size * 2 };

        // A value with a type that can never be created may be left out as a whole.
        List<Misfit> Below(params string[] names) =>
        [
            .. inner.Misfits.Select(misfit =>
                new Misfit([.. names, .. misfit.Path], misfit.Json, misfit.IsReadByDefault && inner.IsCreatable)),
        ];
    }

    private T Choose<T>(IReadOnlyList<T> all) => all[random.Next(all.Count)];

    private sealed record Value(string Type, string Sample, string Initial, bool IsReadable = true, int Size = 1)
    {
        public bool IsCreatable { get; init; } = true;

        public IReadOnlyList<Misfit> Misfits { get => field ?? (IsCreatable ? [new([], "\"Refunded\"")] : []); init; }
    }

    private sealed record Shape(
        string Source, bool IsReadable = true, bool ReadsStacks = true, bool IsParameter = false, bool IsReadByDefault = true);

    private sealed record Property(string Name, Shape Shape, Value Value)
    {
        public bool IsReadable =>
            Shape.IsReadable && Value.IsReadable && (Shape.ReadsStacks || !Value.Type.Contains("Stack", StringComparison.Ordinal));

        public IEnumerable<Misfit> Misfits => Value.Misfits.Select(misfit => new Misfit(
            [JsonNamingPolicy.CamelCase.ConvertName(Name), .. misfit.Path], misfit.Json, misfit.IsReadByDefault && Shape.IsReadByDefault));

        public string Declaration =>
            new StringBuilder(Shape.Source).Replace("TYPE", Value.Type).Replace("NAME", Name).Replace("INITIAL", Value.Initial).ToString();

        public string Assignment => $"{(Shape.Source.Contains('_', StringComparison.Ordinal) ? "_" : "")}{Name} = {Value.Sample};";
    }
}
