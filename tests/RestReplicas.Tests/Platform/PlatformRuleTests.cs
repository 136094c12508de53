namespace RestReplicas.Tests.Platform;

/// <summary>
/// Only Platform/ knows the operating system, or the simulation of macOS would miss a branch. The analyzers ban the same types, but they
/// do not see imports and paths, and do not run in every project.
/// </summary>
public sealed partial class PlatformRuleTests
{
    [Fact]
    public void Only_the_Platform_folder_asks_for_the_system_imports_its_functions_or_reads_proc() =>
        Assert.Empty(Find("src", line => AsksDotNet().IsMatch(line) || KnowsSystem().IsMatch(line)));

    [Fact]
    public void Tests_do_not_ask_DotNet_for_the_system_because_it_does_not_know_of_the_simulation() =>
        Assert.Empty(Find("tests", AsksDotNet().IsMatch));

    [Theory]
    [InlineData("if (OperatingSystem.IsLinux())", true)]
    [InlineData("RuntimeInformation.IsOSPlatform(OSPlatform.OSX)", true)]
    [InlineData("if (CurrentSystem.IsMacOS)", true)]
    [InlineData("[DllImport(\"libc\", EntryPoint = \"nice\")]", true)]
    [InlineData("[LibraryImport(\"kernel32\")]", true)]
    [InlineData("File.ReadLines($\"/proc/{id}/stat\")", true)]
    [InlineData("[DllImport(\"e_sqlite3\", EntryPoint = \"sqlite3_step\")]", false)]
    [InlineData("Renames.MoveFile(source, target);", false)]
    public void The_rule_recognizes_each_way_to_depend_on_the_system(string line, bool depends) =>
        Assert.Equal(depends, AsksDotNet().IsMatch(line) || KnowsSystem().IsMatch(line));

    private static IEnumerable<string> Find(string folder, Func<string, bool> isViolation) =>
        from file in Directory.EnumerateFiles(Path.Combine(Programs.Repository, folder), "*.cs", SearchOption.AllDirectories)
        let folders = Path.GetRelativePath(Programs.Repository, file).Split(Path.DirectorySeparatorChar)
        where !folders.Contains("Platform") && !folders.Contains("obj")
        from line in File.ReadLines(file)
        where isViolation(line)
        select $"{file}: {line.Trim()}";

    [GeneratedRegex(@"\bOperatingSystem\.Is|\bIsOSPlatform\b|\bOSVersion\.Platform\b")]
    private static partial Regex AsksDotNet();

    [GeneratedRegex("""\bCurrentSystem\b|\bLibc\.|\bNativeLibrary\.|\[(Dll|Library)Import\((?!"e_sqlite3")|"/(proc|sys)/""")]
    private static partial Regex KnowsSystem();
}
