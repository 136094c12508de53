using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace RestReplicas.Protocol.Tests.Simulation.Planting;

/// <summary>
/// Compiles the protocol and the simulated cluster into one assembly, with a fault in it: the product carries no switch for
/// faults, and what is tested is its very source.
/// </summary>
internal static class FaultCompiler
{
    private const string ImplicitUsings = """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq;
        global using System.Threading; global using System.Threading.Tasks;
        global using System.Diagnostics; global using System.Globalization; global using System.Text; global using System.Text.Json; global using System.Buffers;
        global using System.Text.Json.Nodes; global using System.Text.Json.Serialization; global using System.Collections.Concurrent;
        """;

    private static readonly string Root = Path.GetFullPath(Path.Combine(ThisFile(), "../../../../.."));
    private static readonly string ProtocolFolder = Path.Combine(Root, "src/RestReplicas.Protocol");

    private static readonly ImmutableArray<MetadataReference> References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    private static readonly IReadOnlyList<(string Name, SyntaxTree Tree)> Sources =
    [
        ("usings", CSharpSyntaxTree.ParseText(ImplicitUsings)),
        .. Directory.GetDirectories(ProtocolFolder).Prepend(ProtocolFolder).SelectMany(folder => Directory.GetFiles(folder, "*.cs"))
            .Concat(Directory.GetFiles(Path.Combine(Root, "tests/RestReplicas.Protocol.Tests/Simulation"), "*.cs"))
            .Concat(Directory.GetFiles(Path.Combine(Root, "tests/RestReplicas.Protocol.Tests/Simulation/Checks"), "*.cs"))
            .Where(path => !path.EndsWith("Tests.cs", StringComparison.Ordinal))
            .Select(path => (Path.GetFileName(path), CSharpSyntaxTree.ParseText(File.ReadAllText(path), path: path))),
    ];

    /// <summary>Runs a simulation of that assembly; returns what was violated, or null.</summary>
    public static Func<ulong, long, string?> Compile(PlantedFault fault)
    {
        var (index, text) = Plant(fault);
        var trees = Sources.Select((source, i) => i == index ? CSharpSyntaxTree.ParseText(text, path: source.Tree.FilePath) : source.Tree).ToList();
        var options = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release);
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create($"Planted-{fault.Seed}-{fault.Find.Length}", trees, References, options).Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Where(d => d.Severity == DiagnosticSeverity.Error)));
        image.Position = 0;
        var assembly = new AssemblyLoadContext(fault.Name, isCollectible: true).LoadFromStream(image);
        var run = assembly.GetType("RestReplicas.Protocol.Tests.Simulation.SimCluster")!.GetMethod("FindViolation", BindingFlags.Public | BindingFlags.Static)!;
        return run.CreateDelegate<Func<ulong, long, string?>>();
    }

    /// <summary>Which of the sources has the fault then, and how it reads.</summary>
    public static (int Source, string Text) Plant(PlantedFault fault)
    {
        var code = new Regex(string.Join(@"\s+", fault.Find.Split(' ').Select(Regex.Escape)));
        var (source, place) = Assert.Single(Sources.SelectMany((source, index) => code.Matches(source.Tree.ToString()).Select(place => (index, place))));
        return (source, Sources[source].Tree.ToString().Remove(place.Index, place.Length).Insert(place.Index, fault.Replace));
    }

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
