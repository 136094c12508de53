using System.Security;

namespace RestReplicas.CommandLine.Tests.Building;

/// <summary>Builds a tiny project with the harness's <c>Crossgen.targets</c>, and with a script in place of Crossgen.</summary>
[Tier(Tier.Full)]
public sealed class CompileAheadTests : FolderTest
{
    private const string Shell = "/bin/sh";
    private const string Notice = "Tiny was not compiled ahead of time";

    private string Project => Path.Combine(Folder, "with space");

    private string Script => Path.Combine(Project, "compiler.sh");

    private string Result => Path.Combine(Project, "ahead.dll");

    [Fact, Tier(Tier.Extended)]
    public async Task A_build_uses_the_normal_assembly_until_the_compiler_works_again()
    {
        Assert.SkipUnless(File.Exists(Shell), $"The stand-in for the compiler needs {Shell}.");
        CreateProject();
        Assert.DoesNotContain(Notice, await Build("""printf first >"$output" """));
        Assert.Equal("first", File.ReadAllText(Result));

        File.WriteAllText(Path.Combine(Project, "Added.cs"), "class Added;");
        await ExpectNormalAssembly("""printf half >"$output"; echo 'crossgen2 : error X1: It has crashed.' >&2; kill -9 $$""");
        await ExpectNormalAssembly("echo 'It writes no file, but reports success.'");

        await Build("""printf second >"$output" """);
        Assert.Equal("second", File.ReadAllText(Result));
    }

    private async Task ExpectNormalAssembly(string compiler)
    {
        Assert.Contains(Notice, await Build(compiler));
        Assert.Equal(File.ReadAllBytes(Path.Combine(Project, "obj", "Debug", "net11.0", "Tiny.dll")), File.ReadAllBytes(Result));
    }

    private void CreateProject()
    {
        var targets = Path.Combine(Programs.Repository, "tests", "RestReplicas.Harness", "Crossgen.targets");
        Directory.CreateDirectory(Project);
        File.WriteAllText(Path.Combine(Project, "Tiny.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <NuGetAudit>false</NuGetAudit>
                <RunAnalyzers>false</RunAnalyzers>
                <AheadCommand>{Shell} "{SecurityElement.Escape(Script)}"</AheadCommand>
              </PropertyGroup>
              <Import Project="{SecurityElement.Escape(targets)}" />
              <Target Name="ListInput" AfterTargets="Build">
                <ItemGroup>
                  <AheadInput Include="@(IntermediateAssembly)" Destination="{SecurityElement.Escape(Result)}" />
                </ItemGroup>
              </Target>
              <Target Name="CompileTiny" AfterTargets="ListInput" DependsOnTargets="RunAheadCompiler" />
            </Project>
            """);
    }

    /// <param name="compiler">Shell code, which gets the path of the compiled assembly as <c>$output</c>.</param>
    private Task<string> Build(string compiler)
    {
        File.WriteAllText(Script, $$"""
            output=$(sed -n 's/^-o://p' "${1#@}")
            {{compiler}}
            """);
        return Cli.Output([Programs.DotNet, "build", Project, "--disable-build-servers", "-warnaserror", "-tl:off"]);
    }
}
