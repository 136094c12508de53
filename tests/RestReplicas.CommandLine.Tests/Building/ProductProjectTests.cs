namespace RestReplicas.CommandLine.Tests.Building;

[Tier(Tier.Full)]
public sealed class ProductProjectTests : FolderTest
{
    [Theory]
    [InlineData("src", "True")]
    [InlineData("tests", "False")]
    public async Task Only_projects_in_the_folder_src_are_the_product_also_in_a_clone_below_another_src(string folder, string isProduct)
    {
        const string Targets = "Directory.Build.targets";
        var clone = Path.Combine(Folder, "src", "my clone");
        var project = Path.Combine(Directory.CreateDirectory(Path.Combine(clone, folder, "Tiny")).FullName, "Tiny.csproj");
        File.Copy(Path.Combine(Programs.Repository, Targets), Path.Combine(clone, Targets));
        File.WriteAllText(project, """<Project Sdk="Microsoft.NET.Sdk" />""");

        var output = await Cli.Output([Programs.DotNet, "msbuild", project, "-getProperty:IsProduct", "-nodeReuse:false"]);

        Assert.Equal(isProduct, output.Trim());
    }
}
