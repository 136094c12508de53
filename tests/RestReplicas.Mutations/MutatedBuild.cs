using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace RestReplicas.Mutations;

/// <summary>A copy of the repository with all mutants in its sources, and test projects that run as <see cref="Running.TestHost"/>.</summary>
internal sealed partial class MutatedBuild(Results results, string mapFile, Dictionary<string, string> files)
{
    /// <summary>Below the repository, which is the current folder.</summary>
    public static readonly string Work = Path.GetFullPath(Path.Combine("artifacts", "mutations"));

    private static readonly string Copy = Path.Combine(Work, "source");

    private const string Targets = """
          <ItemGroup Condition="'$(MSBuildProjectName)' != 'ActiveMutant'">
            <ProjectReference Include="$(MSBuildThisFileDirectory)mutants/ActiveMutant.csproj" />
            <Using Include="RestReplicas.Mutations.Running" />
          </ItemGroup>
          <ItemGroup Condition="$(MSBuildProjectName.EndsWith('Tests'))">
            <Compile Remove="Program.cs" />
            <Compile Include="$(MSBuildThisFileDirectory)mutants/tests/*.cs" />
          </ItemGroup>
        </Project>
        """;

    public List<Mutant> Mutants { get; private set; } = [];

    /// <summary>The last number that a mutant has; some are missing.</summary>
    public int Highest { get; private set; }

    /// <summary>Where the map for just these sources is kept.</summary>
    public string MapFile => mapFile;

    /// <returns>The program of that test project.</returns>
    public static string Program(string tests) => Path.Combine(Copy, "tests", tests, "bin", "Release", "net11.0", $"{tests}.dll");

    public static async Task<MutatedBuild> Make(IReadOnlyList<string> folders, Results results)
    {
        var (_, listed) = await Run("git", "ls-files", "--cached", "--others", "--exclude-standard");
        var all = listed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(File.Exists).ToList();
        var code = all.Where(file => file.EndsWith(".cs", StringComparison.Ordinal)).ToList();
        var state = Mutator.Hash(string.Join('\n', [.. folders, .. code.Select(file => $"{file} {File.GetLastWriteTimeUtc(file).Ticks}")]));
        var build = new MutatedBuild(results, Path.Combine(Work, $"map-{state}.json"), code.Where(file => folders.Any(folder => file.StartsWith($"{folder}/", StringComparison.Ordinal))).ToDictionary(file => file, File.ReadAllText));
        if (File.Exists(build.MapFile))
        {
            build.WriteMutants(); // the same again
            return build;
        }

        if (Directory.Exists(Copy))
        {
            Directory.Delete(Copy, recursive: true);
        }

        Directory.CreateDirectory(Path.Combine(Copy, "mutants", "tests"));
        await Run("cp", ["--parents", .. all, Copy]);
        await Run("cp", "tests/RestReplicas.Mutations/Running/ActiveMutant.cs", Path.Combine(Copy, "mutants"));
        await Run("cp", "tests/RestReplicas.Mutations/Running/TestHost.cs", Path.Combine(Copy, "mutants", "tests"));
        Write("mutants/tests/Start.cs", "internal static class Start { private static Task Main(string[] args) => TestHost.Run(int.Parse(args[0])); }");
        Write("mutants/ActiveMutant.csproj", "<Project Sdk=\"Microsoft.NET.Sdk\"><PropertyGroup><TargetFramework>net11.0</TargetFramework><AllowUnsafeBlocks>true</AllowUnsafeBlocks></PropertyGroup><ItemGroup><Compile Remove=\"tests/**\" /></ItemGroup></Project>");
        Write("Directory.Build.targets", (await File.ReadAllTextAsync("Directory.Build.targets")).Replace("</Project>", Targets, StringComparison.Ordinal));
        build.WriteMutants();
        foreach (var project in folders.SelectMany(TestMap.ProjectsOf).Distinct())
        {
            await build.Compile(project);
        }

        return build;
    }

    private static void Write(string file, string text) => File.WriteAllText(Path.Combine(Copy, file), text);

    private void WriteMutants()
    {
        Mutants = [];
        Highest = 0;
        foreach (var (file, source) in files)
        {
            var mutator = new Mutator(file, Highest, key => results.Of(key) == Results.Refused);
            Write(file, mutator.Mutate(source));
            Mutants.AddRange(mutator.Mutants);
            Highest = mutator.Last;
        }
    }

    /// <summary>A mutant that does not compile is left out, and the rest is compiled again.</summary>
    private async Task Compile(string project)
    {
        while (true)
        {
            Console.WriteLine($"Building {project} with {Mutants.Count} mutants");
            var (code, output) = await Run(
                "dotnet", "build", "--nologo", "-v", "q", "-c", "Release", Path.Combine(Copy, "tests", project), "-clp:NoSummary", "-p:WarningLevel=0", "-p:TreatWarningsAsErrors=false",
                "-p:Nullable=annotations", "-p:GenerateDocumentationFile=false", "-p:Crossgen=");
            if (code == 0)
            {
                return;
            }

            var before = Mutants.Count;
            foreach (Match error in Error().Matches(output))
            {
                int Number(string group) => int.Parse(error.Groups[group].Value, CultureInfo.InvariantCulture);
                Refuse(error.Groups["file"].Value, Number("line") - 1, Number("column") - 1, isUnassigned: Number("code") == 165);
            }

            WriteMutants();
            if (Mutants.Count == before)
            {
                throw new InvalidOperationException($"The mutated sources do not compile:\n{output}");
            }
        }
    }

    /// <summary>Leaves out the mutants of the smallest part around the error that has any. A variable may be assigned anywhere in the member.</summary>
    private void Refuse(string file, int line, int column, bool isUnassigned)
    {
        var text = SourceText.From(File.ReadAllText(file));
        var place = CSharpSyntaxTree.ParseText(text).GetRoot().FindToken(text.Lines[line].Start + column).Parent!;
        var code = place.AncestorsAndSelf().Where(node => !isUnassigned || node is MemberDeclarationSyntax).Select(node => node.ToString()).FirstOrDefault(Switch().IsMatch, "");
        var ids = (Jump().IsMatch(code) ? Jump() : Switch()).Matches(code).Select(found => int.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture)).ToHashSet();
        Mutants.Where(mutant => ids.Contains(mutant.Id)).ToList().ForEach(mutant => results.Add(mutant, Results.Refused));
    }

    private static async Task<(int Code, string Output)> Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output);
    }

    [GeneratedRegex(@"^\s*(?<file>/[^(\n]*)\((?<line>\d+),(?<column>\d+)\): error CS(?<code>\d+)", RegexOptions.Multiline)]
    private static partial Regex Error();

    /// <summary>Where a method does not return on all ways, or a variable is not assigned, the fault is mostly in one of these.</summary>
    [GeneratedRegex(@"if \(!ActiveMutant\.Is\((\d+)\)\) \{\s*(?:throw|return|break|continue)")]
    private static partial Regex Jump();

    [GeneratedRegex(@"ActiveMutant\.Is\((\d+)\)")]
    private static partial Regex Switch();
}
