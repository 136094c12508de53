using RestReplicas.Client;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>How the commands for clusters reach nodes.</summary>
[Tier(Tier.Full)]
public sealed class ApiKeySourceTests : FolderTest
{
    /// <summary>A file from Windows has a line end that shells leave in variables.</summary>
    [Fact]
    public async Task The_key_file_overrides_the_environment_variable_and_line_endings_are_trimmed_from_keys()
    {
        var keys = new ConcurrentQueue<string?>();
        await using var node = new WebServer(async context =>
        {
            keys.Enqueue(context.Request.Headers["X-Api-Key"]);
            context.Response.StatusCode = 401;
            await context.Response.OutputStream.WriteAsync("{}"u8.ToArray());
        });
        var file = Path.Combine(Folder, "key");
        await File.WriteAllTextAsync(file, "from-the-file\r\n", Cancelled);
        var environment = new Dictionary<string, string?> { ["RESTREPLICAS_API_KEY"] = "from-the-environment\r" };

        await Cli.Output([.. Cli.Local, "export", "--from", node.Url, "--key-file", file], code: 1, environment);
        await Cli.Output([.. Cli.Local, "export", "--from", node.Url], code: 1, environment);
        using var client = new ReplicaStore(node.Url, "of-a-program\r\n");
        await Assert.ThrowsAsync<ReplicaStoreException>(() => client.GetPositionAsync(Cancelled));

        Assert.Equal(["from-the-file", "from-the-environment", "of-a-program"], keys.Distinct());
    }
}
