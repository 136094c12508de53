using RestReplicas.Configuration;
using RestReplicas.Operations.Common;

namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>What a local cluster needs on Windows, as far as Linux can check it. <c>tests/tools/windows</c> runs one under Wine.</summary>
public sealed class WindowsTests
{
    [Theory]
    [InlineData("win-x64", "lua54.dll")]
    [InlineData("win-x64", "e_sqlite3.dll")]
    [InlineData("win-arm64", "lua54.dll")]
    [InlineData("win-arm64", "e_sqlite3.dll")]
    public void The_program_has_the_native_libraries_for_Windows(string platform, string library)
    {
        var file = Path.Combine(Programs.LocalBuild, "runtimes", platform, "native", library);
        Assert.True(File.Exists(file), $"There is no {file}.");
    }

    [Fact]
    public void Documented_PowerShell_commands_use_no_aliases_and_pass_no_JSON_arguments_to_programs()
    {
        var shell = ShellSyntax.PowerShell;
        Assert.Equal("curl.exe", shell.Curl);
        Assert.Equal("Stop-Process -Id 772", shell.Kill(772));
        Assert.Equal(
            """Invoke-RestMethod -Method Put http://127.0.0.1:8081/v1/books/edda -ContentType application/json -Body '{"title":"Edda"}'""",
            shell.Put("http://127.0.0.1:8081/v1/books/edda", """{"title":"Edda"}"""));
    }

    [Theory]
    [InlineData(@"C:\My $data", @"'C:\My $data'")]
    [InlineData(@"C:\Users\O'Brien", @"'C:\Users\O''Brien'")]
    [InlineData(@"C:\Users\O’Brien", @"'C:\Users\O’’Brien'")]
    public void A_folder_is_quoted_as_one_PowerShell_argument(string folder, string quoted) =>
        Assert.Equal(quoted, ShellWord.Quoted(folder, ShellKind.PowerShell));
}
