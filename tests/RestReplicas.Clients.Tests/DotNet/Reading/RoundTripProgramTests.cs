using RestReplicas.Client;

namespace RestReplicas.Clients.Tests.DotNet.Reading;

/// <summary>The types of <see cref="RoundTripProperties"/> in programs whose code a tool has changed.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class RoundTripProgramTests(ServedCluster cluster)
{
    private readonly ClassGenerator _generator = new(new Random(1));
    private readonly string _folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, $"trip-{Guid.NewGuid():N}")).FullName;

    [Fact]
    public async Task Under_a_coverage_tool_the_same_types_are_stored_and_come_back_equal()
    {
        await WriteProgram(isNative: false);
        await Run("build", "--output", "out", "-nodeReuse:false");
        var plain = Outcomes(await Run("out/trip.dll", $"{cluster.Urls[0]}"));

        var covered = await Run(
            "tool", "exec", "--yes", "coverlet.console", "--", "out/trip.dll", "--include-test-assembly", "--include", "[trip]*",
            "--target", "dotnet", "--targetargs", $"out/trip.dll {cluster.Urls[0]}");

        Assert.Matches(@"\| trip +\| [1-9]", covered);
        Assert.Equal(plain, Outcomes(covered));
        Assert.InRange(plain.Count(outcome => outcome.StartsWith("equal", StringComparison.Ordinal)), 50, 140);
    }

    [Fact]
    public async Task In_a_native_program_each_value_comes_back_equal_or_the_write_throws()
    {
        await WriteProgram(isNative: true);
        await Run("publish", "--output", "out", "-nodeReuse:false");
        using var program = Process.Start(new ProcessStartInfo(Path.Combine(_folder, "out", "trip"), [$"{cluster.Urls[0]}"])
        {
            RedirectStandardOutput = true,
        })!;

        var outcomes = Outcomes(await program.StandardOutput.ReadToEndAsync(Cancelled));

        Assert.InRange(outcomes.Count(outcome => outcome.StartsWith("equal", StringComparison.Ordinal)), 5, 140);
    }

    /// <summary>Returns a line for each type, and fails if a value has come back changed.</summary>
    private List<string> Outcomes(string output)
    {
        var outcomes = output.Split('\n').Where(line => line.Split(' ')[0] is "equal" or "refused").ToList();
        Assert.True(outcomes.Count == _generator.Classes.Count, output);
        return outcomes;
    }

    private async Task<string> Run(params string[] arguments)
    {
        var (code, output) = await DotNetTool.Run(_folder, arguments);
        Assert.True(code == 0, output);
        return output;
    }

    private async Task WriteProgram(bool isNative)
    {
        while (_generator.Classes.Count < 150)
        {
            _generator.Add();
        }

        var names = _generator.Classes.Select(each => each.Name).ToList();
        var context = string.Concat(names.Select(name => $"[JsonSerializable(typeof({name}))]\n"));
        var shared = Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "DotNet", "Reading", "StateText.cs");
        await Write("Types.cs", _generator.Source + (isNative ? $"{context}partial class Json : JsonSerializerContext;" : ""));
        await Write("trip.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <RunAnalyzers>false</RunAnalyzers>
                <PublishAot>{isNative}</PublishAot>
                <Optimize>false</Optimize>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{typeof(ReplicaStore).Assembly.Location}" />
                <Compile Include="{shared}" />
                <TrimmerRootAssembly Include="trip" />
              </ItemGroup>
            </Project>
            """);
        await Write("Program.cs", $$"""
            using RestReplicas.Client;
            using static RestReplicas.Clients.Tests.DotNet.Reading.StateText;

            var options = new ReplicaStoreOptions { Nodes = args[0] };
            {{(isNative ? "options.SerializerOptions.TypeInfoResolverChain.Insert(0, Json.Default);" : "")}}
            using var store = new ReplicaStore(options);
            {{string.Concat(names.Select(name => $"await Trip({name}.Create());\n"))}}

            async Task Trip<T>(T value)
            {
                var id = typeof(T).Name;
                try
                {
                    await store.Collection<T>("trips").PutAsync(id, value);
                }
                catch (Exception error) when (error is NotSupportedException or ArgumentException or InvalidOperationException)
                {
                    Console.WriteLine($"refused {id}");
                    return;
                }

                var read = Describe((await store.Collection<T>("trips").GetAsync(id)).Value);
                Console.WriteLine(read == Describe(value) ? $"equal {id}" : $"changed {id}: {Describe(value)} to {read}");
            }
            """);

        Task Write(string file, string text) => File.WriteAllTextAsync(Path.Combine(_folder, file), text, Cancelled);
    }
}
