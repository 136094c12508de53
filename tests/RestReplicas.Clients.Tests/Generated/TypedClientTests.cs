namespace RestReplicas.Clients.Tests.Generated;

/// <summary>Programs whose clients are generated from the OpenAPI documents.</summary>
[Collection(OutsideClients.Name)]
public sealed class TypedClientTests(ServedCluster cluster)
{
    private static readonly string Sources = Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "Generated");

    [Fact, Tier(Tier.Extended)]
    public async Task A_TypeScript_client_generated_from_OpenAPI_compiles_strictly_and_works_through_a_follower()
    {
        var folder = Copy("typescript");
        SymbolicLinks.CreateToFolder(Path.Combine(folder, "node_modules"), NodeTool.Modules);
        await Succeeds(NodeTool.Run("openapi-typescript", folder, await cluster.SaveOpenApiDocument(), "--output", "restreplicas.ts"));
        await Succeeds(NodeTool.Run("tsc", folder));
        var (_, follower) = await cluster.Roles();
        var said = await Succeeds(NodeTool.Node(folder, "bookshop.mjs", follower.Url));
        Assert.Contains("The bookshop is in order.", said, StringComparison.Ordinal);
    }

    [Fact, Tier(Tier.Extended)]
    public async Task A_CSharp_program_compiles_with_clients_of_NSwag_and_Kiota_and_works_through_a_follower()
    {
        var folder = Copy("csharp");
        var document = await cluster.SaveOpenApiDocument("generators.json");
        await Succeeds(DotNetTool.Run(folder, "tool", "restore"));
        await Task.WhenAll(
            Succeeds(DotNetTool.Run(
                folder, "nswag", "openapi2csclient", $"/input:{document}", "/output:RestReplicas.cs", "/namespace:RestReplicas", "/className:RestReplicasClient",
                "/jsonLibrary:SystemTextJson", "/generateNullableReferenceTypes:true", "/generateOptionalParameters:true", "/wrapResponses:true",
                "/useBaseUrl:false", "/excludedTypeNames:Document")),
            Succeeds(DotNetTool.Run(
                folder, "kiota", "generate", "--language", "csharp", "--openapi", document, "--output", "Kiota", "--namespace-name", "KiotaClient",
                "--class-name", "RestReplicasClient", "--exclude-backward-compatible")));
        await Succeeds(DotNetTool.Run(folder, "build", "--nologo", "--verbosity", "quiet", "--output", "built", "-nodeReuse:false"));
        var (_, follower) = await cluster.Roles();
        var said = await Succeeds(DotNetTool.Run(folder, Path.Combine("built", "Bookshop.dll"), follower.Url));
        Assert.Contains("The bookshop is in order.", said, StringComparison.Ordinal);
    }

    /// <summary>Outside the repository, whose build settings a user's program does not have.</summary>
    private string Copy(string program)
    {
        var folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, program)).FullName;
        foreach (var file in Directory.EnumerateFiles(Path.Combine(Sources, program)))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        return folder;
    }

    private static async Task<string> Succeeds(Task<(int Code, string Output)> tool)
    {
        var (code, output) = await tool;
        Assert.True(code == 0, output);
        return output;
    }
}
