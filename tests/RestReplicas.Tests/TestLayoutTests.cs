namespace RestReplicas.Tests;

public sealed class TestLayoutTests
{
    /// <summary>The folders that have no counterpart, with all below them. docs/contribute/testing.md says what they contain.</summary>
    private static readonly string[] OwnFolders =
        ["Harness", "Manual", "ReferenceModel", "Backups/Simulation", "Storage/Formats", "bin", "obj"];

    [Fact]
    public void Each_folder_of_tests_mirrors_a_folder_of_the_service()
    {
        var tests = Path.Combine(Programs.Repository, "tests", "RestReplicas.Tests");
        var source = Path.Combine(Programs.Repository, "src", "RestReplicas");

        var folders = Directory.EnumerateFiles(tests, "*.cs", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(tests, Path.GetDirectoryName(file)!).Replace('\\', '/'))
            .Where(folder => !OwnFolders.Any(own => $"{folder}/".StartsWith($"{own}/", StringComparison.Ordinal)))
            .Distinct();

        Assert.All(folders, folder => Assert.True(Directory.Exists(Path.Combine(source, folder)), $"The service has no folder {folder}."));
    }
}
