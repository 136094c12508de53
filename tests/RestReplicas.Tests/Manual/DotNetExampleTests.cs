namespace RestReplicas.Tests.Manual;

/// <summary>New programs begin as copies of these examples, and the option cannot be the default.</summary>
public sealed partial class DotNetExampleTests
{
    [Theory]
    [InlineData("README.md", 1)]
    [InlineData("docs/clients/dotnet-client.md", 2)]
    [InlineData("docs/clients/dotnet-serialization.md", 1)]
    [InlineData("docs/build/recipes.md", int.MaxValue)]
    public void The_first_examples_set_PreserveStoredValues(string page, int count)
    {
        var blocks = File.ReadAllText(ManualPage.InRepository(page)).Split("```");
        var examples = blocks.Where(block => ExampleWithStore().IsMatch(block)).ToList();

        Assert.NotEmpty(examples);
        Assert.All(examples.Take(count), example => Assert.Contains("PreserveStoredValues = true", example, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"\Acsharp.*(?:ReplicaStore|AddRestReplicas)\(", RegexOptions.Singleline)]
    private static partial Regex ExampleWithStore();
}
