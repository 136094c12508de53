using RestReplicas.Client;

namespace RestReplicas.Cluster.Tests.Import;

/// <summary>How the commands for clusters reach nodes.</summary>
public sealed class ReachingNodesTests
{
    /// <summary>A file from Windows has a line end that shells leave in variables.</summary>
    [Fact]
    public async Task The_key_of_the_file_counts_before_that_of_the_environment_and_none_has_a_line_end()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "from-the-file\r\n", Cancelled);
        using var node = Listen(out var url);
        Assert.Equal("from-the-file", await Asked("--key-file", file));
        Assert.Equal("from-the-environment", await Asked());
        File.Delete(file);

        var asked = Answer(node, 401, "{}");
        using var client = new ReplicaStore(url, "of-a-program\r\n");
        await Assert.ThrowsAsync<ReplicaStoreException>(() => client.GetPositionAsync(Cancelled));
        Assert.Equal("of-a-program", await asked);

        async Task<string?> Asked(params string[] options)
        {
            var asked = Answer(node, 401, "{}");
            await Cli.Output(
                [.. Cli.Local, "export", "--from", url, .. options], code: 1, new Dictionary<string, string?> { ["RESTREPLICAS_API_KEY"] = "from-the-environment\r" });
            return await asked.WaitAsync(Eventually.Limit, Cancelled);
        }
    }

    private static HttpListener Listen(out string url)
    {
        var listener = new HttpListener();
        url = $"http://127.0.0.1:{Ports.Free()}";
        listener.Prefixes.Add(url + "/");
        listener.Start();
        return listener;
    }

    /// <returns>The key of the request.</returns>
    private static async Task<string?> Answer(HttpListener listener, int status, string body)
    {
        var context = await listener.GetContextAsync();
        context.Response.StatusCode = status;
        context.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
        return context.Request.Headers["X-Api-Key"];
    }
}
