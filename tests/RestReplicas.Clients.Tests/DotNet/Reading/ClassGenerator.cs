using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>A type with a method <c>Create</c> that gives all its properties and fields a value.</summary>
/// <param name="IsReadable">Whether the manual promises that it comes back.</param>
/// <param name="Size">The number of its values, with those of the types in it.</param>
internal sealed record GeneratedClass(string Name, string Source, bool IsReadable, int Size);

/// <summary>Writes types in the shapes that programs use, nested in each other and in collections, and compiles them.</summary>
internal sealed class ClassGenerator(Random random)
{
    private const string Prelude = """
        using System;
        using System.Collections.Concurrent;
        using System.Collections.Generic;
        using System.Collections.Immutable;
        using System.Collections.ObjectModel;
        using System.Linq;
        using System.Numerics;
        using System.Text.Json.Serialization;
        public struct Fill { }
        public interface IShape { int Side { get; } }
        public record Square(int Side) : IShape;
        public readonly struct Money(decimal amount) { public decimal Amount { get; } = amount; }
        public readonly struct Cents(long cents) { readonly long _cents = cents; public decimal Amount => _cents / 100m; }
        public readonly struct Secret(int value) { readonly int _value = value; public override string ToString() => $"{_value}"; }
        public class Slug(string text) { public string Value { get; } = text; }
        public class Payment { public int Amount { get; set; } }
        public class Card : Payment { public string Last4 { get; set; } }
        [JsonDerivedType(typeof(Cat), "cat"), JsonDerivedType(typeof(Dog))] public class Pet { public int Age; }
        public class Cat : Pet { public int Lives { get; private set; } = 9; public Cat Fall() { Lives--; return this; } }
        public class Dog : Pet { public int Tricks { get; set; } }
        public class Page : List<int> { public int Total { get; set; } }
        public union Answer(bool, string, int[], Square);
        public union Twins(Square, Payment);
        [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))] public union Either(Square, Payment);
        public class Pile : Stack<int> { }

        """;

    private static readonly Value[] Values =
    [
        new("int", "0", "1"),
        new("bool", "false", "true"),
        new("decimal?", "null", "2.5m"),
        new("string", "null", "\"EUR\""),
        new("string", "\"\\U0001F375 \\uFFFD \\\\uFFFD\"", "\"\""),
        new("Guid", "Guid.NewGuid()", "Guid.NewGuid()"),
        new("DateTimeOffset", "DateTimeOffset.Now.ToOffset(TimeSpan.FromHours(5.5))", "DateTimeOffset.UnixEpoch"),
        new("DayOfWeek", "DayOfWeek.Sunday", "DayOfWeek.Monday"),
        new("Money", "new Money(1.50m)", "new Money(7)"),
        new("Vector2", "new Vector2(1.5f, 2)", "Vector2.One"),
        new("Complex", "new Complex(1, 2)", "Complex.One"),
        new("Pet", "new Cat { Age = 3 }.Fall()", "null"),
        new("HashSet<string>", "new HashSet<string> { \"b\", \"a\" }", "new(StringComparer.OrdinalIgnoreCase)"),
        new("SortedSet<int>", "new SortedSet<int> { 3, 1 }", "[9]"),
        new("Answer", "new Answer(new Square(2))", "new Answer(true)"),
        new("Answer", "new Answer(\"no\")", "new Answer(new[] { 1 })"),
        new("Answer?", "null", "new Answer(false)"),
        new("Either", "new Either(new Payment { Amount = 3 })", "new Either(new Square(1))"),
        new("Twins", "new Twins(new Payment { Amount = 3 })", "new Twins(new Square(1))", IsReadable: false),
        new("string", "\"half \\uD83C\"", "\"\"", IsReadable: false),
        new("BigInteger", "BigInteger.Pow(10, 30)", "1", IsReadable: false),
        new("Cents", "new Cents(1250)", "new Cents(1)", IsReadable: false),
        new("Secret", "new Secret(42)", "new Secret(1)", IsReadable: false),
        new("Slug", "new Slug(\"tea\")", "null", IsReadable: false),
        new("IShape", "new Square(2)", "null", IsReadable: false),
        new("Payment", "new Card { Last4 = \"4242\" }", "null", IsReadable: false),
        new("Pet", "new Dog { Tricks = 2 }", "null", IsReadable: false),
        new("List<int>", "new Page { Total = 7 }", "[9]", IsReadable: false),
        new("Pile", "new Func<Pile>(() => { var p = new Pile(); p.Push(1); p.Push(2); return p; })()", "null", IsReadable: false),
    ];

    /// <summary>TYPE is the type of the elements, and ITEMS an array of two of them.</summary>
    private static readonly Value[] Containers =
    [
        new("TYPE[]", "ITEMS", "[]"),
        new("List<TYPE>", "ITEMS.ToList()", "[default]"),
        new("IReadOnlyList<TYPE>", "ITEMS.ToList()", "[]"),
        new("IEnumerable<TYPE>", "ITEMS.ToList()", "[]"),
        new("ReadOnlyCollection<TYPE>", "ITEMS.AsReadOnly()", "null"),
        new("ImmutableArray<TYPE>", "ITEMS.ToImmutableArray()", "[]"),
        new("ObservableCollection<TYPE>", "new ObservableCollection<TYPE>(ITEMS)", "[]"),
        new("LinkedList<TYPE>", "new LinkedList<TYPE>(ITEMS)", "new()"),
        new("Queue<TYPE>", "new Queue<TYPE>(ITEMS)", "new()"),
        new("Stack<TYPE>", "new Stack<TYPE>(ITEMS)", "new()"),
        new("ConcurrentStack<TYPE>", "new ConcurrentStack<TYPE>(ITEMS)", "new()"),
        new("ImmutableStack<TYPE>", "ImmutableStack.CreateRange(ITEMS)", "null"),
        new("Dictionary<int, TYPE>", "ITEMS.Index().ToDictionary()", "new() { [9] = default }"),
        new("ReadOnlyDictionary<int, TYPE>", "ITEMS.Index().ToDictionary().AsReadOnly()", "null"),
        new("(TYPE, int)", "(ITEMS[0], 7)", "default"),
        new("(int, TYPE)?", "(7, ITEMS[0])", "null"),
        new("Tuple<TYPE, int>", "Tuple.Create(ITEMS[0], 7)", "null"),
        new("KeyValuePair<int, TYPE>", "KeyValuePair.Create(7, ITEMS[0])", "default"),
        new("ConcurrentBag<TYPE>", "new ConcurrentBag<TYPE>(ITEMS)", "new()", IsReadable: false),
    ];

    private static readonly Shape[] Shapes =
    [
        new("public TYPE NAME { get; set; } = INITIAL;"),
        new("public TYPE NAME { get; init; } = INITIAL;"),
        new("public TYPE NAME { get; private set; } = INITIAL;"),
        new("public TYPE NAME { get; } = INITIAL;"),
        new("public TYPE NAME = INITIAL;"),
        new("public readonly TYPE NAME = INITIAL;"),
        new("[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public TYPE NAME { get; set; } = INITIAL;"),
        new("readonly TYPE _NAME = INITIAL; [JsonInclude] public TYPE NAME => _NAME;"),
        new("TYPE _NAME = INITIAL; public TYPE NAME { get => _NAME; private set => _NAME = value; }"),
        new("readonly TYPE _NAME = INITIAL; public TYPE NAME => _NAME; public TYPE NAMEAgain => NAME;"),
        new("TYPE _NAME = INITIAL; public TYPE ShownNAME { get { return _NAME; } }", IsReadable: false),
        new("TYPE _NAME = INITIAL; public TYPE NAME => new[] { _NAME }[0];"),
        new("TYPE _NAME = INITIAL; public TYPE NAME => INITIAL;", IsReadable: false),
        new("public TYPE NAME { get; }", IsParameter: true),
    ];

    private readonly List<GeneratedClass> _classes = [];

    public IReadOnlyList<GeneratedClass> Classes => _classes;

    public void Add()
    {
        var name = $"C{_classes.Count}";
        var kind = Choose(["class", "record", "struct"]);
        var hasBase = kind != "struct";
        var properties = Enumerable.Range(0, random.Next(1, 4)).Select(number => CreateProperty($"P{_classes.Count}x{number}")).ToList();
        var inherited = properties.FindAll(property => hasBase && !property.Shape.IsParameter && random.Next(4) == 0);
        var own = properties.Except(inherited).ToList();
        var parameters = own.FindAll(property => property.Shape.IsParameter);
        var source = $$"""
            public {{(hasBase ? kind : "class")}} BaseOf{{name}}
            {
                protected BaseOf{{name}}() { }
                protected BaseOf{{name}}(Fill _) { {{string.Concat(inherited.Select(property => property.Assignment))}} }
                {{string.Join(' ', inherited.Select(property => property.Declaration))}}
            }

            public {{kind}} {{name}} {{(hasBase ? $": BaseOf{name}" : "")}}
            {
                public {{name}}({{string.Join(", ", parameters.Select(property => $"{property.Value.Type} {property.Name}"))}})
                {
                    {{string.Concat(parameters.Select(property => $"this.{property.Name} = {property.Name};"))}}
                }

                {{name}}(Fill fill) {{(hasBase ? ": base(fill)" : "")}} { {{string.Concat(own.Select(property => property.Assignment))}} }
                {{string.Join("\n    ", own.Select(property => property.Declaration))}}
                public static {{name}} Create() => new(new Fill());
            }

            """;
        _classes.Add(new(name, source, properties.TrueForAll(each => each.IsReadable), properties.Sum(each => each.Value.Size)));
    }

    public string Source => Prelude + string.Concat(_classes.Select(each => each.Source));

    public Assembly Compile(OptimizationLevel optimization)
    {
        var source = CSharpSyntaxTree.ParseText(Source, new(LanguageVersion.Preview));
        var libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path));
        var options = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: optimization);
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create($"Generated{optimization}", [source], libraries, options).Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Where(each => each.Severity == DiagnosticSeverity.Error).Take(5)));
        return Assembly.Load(image.ToArray());
    }

    private Property CreateProperty(string name) => new(name, Choose(Shapes), CreateValue());

    private Value CreateValue()
    {
        var small = _classes.FindAll(each => each.Size < 10 && (each.IsReadable || random.Next(4) == 0));
        return random.Next(8) switch
        {
            0 or 1 or 2 => Wrap(CreateValue(), Choose(Containers)),
            3 when small is not [] => Nest(Choose(small)),
            4 => Choose(Values),
            _ => Choose(Array.FindAll(Values, value => value.IsReadable)),
        };
    }

    private static Value Nest(GeneratedClass inner) => new(inner.Name, $"{inner.Name}.Create()", "default", inner.IsReadable, inner.Size);

    private static Value Wrap(Value item, Value container)
    {
        var items = $"((TYPE[])[{item.Sample}, {item.Initial}])";
        var sample = container.Sample.Replace("ITEMS", items, StringComparison.Ordinal);
        return new(Of(container.Type), Of(sample), container.Initial, item.IsReadable && container.IsReadable, 2 * item.Size);

        string Of(string source) => source.Replace("TYPE", item.Type, StringComparison.Ordinal);
    }

    private T Choose<T>(IReadOnlyList<T> all) => all[random.Next(all.Count)];

    private sealed record Value(string Type, string Sample, string Initial, bool IsReadable = true, int Size = 1);

    private sealed record Shape(string Source, bool IsReadable = true, bool IsParameter = false);

    private sealed record Property(string Name, Shape Shape, Value Value)
    {
        public bool IsReadable => Shape.IsReadable && Value.IsReadable;

        public string Declaration =>
            new StringBuilder(Shape.Source).Replace("TYPE", Value.Type).Replace("NAME", Name).Replace("INITIAL", Value.Initial).ToString();

        public string Assignment => $"{(Shape.Source.Contains('_', StringComparison.Ordinal) ? "_" : "")}{Name} = {Value.Sample};";
    }
}
