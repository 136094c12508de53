namespace RestReplicas.Tests.Api.Access;

public sealed class PrivateReadTests : FolderTest
{
    [Fact]
    public async Task No_shared_cache_may_keep_what_a_key_has_read()
    {
        await using var node = await WebNode.StartAlone(Folder, Keys.Setting("shop", "read,write"));
        var key = Keys.Header("shop");
        (await node.Put("/v1/users/ann", "{}", key)).Is(201);
        (await node.Put("/v1/users/guest?expires=1h", "{}", key)).Is(201);

        foreach (var path in (string[])["/v1/users/ann", "/v1/users", "/v1/users/_summary", "/v1"])
        {
            Assert.Equal("no-cache, private", (await node.Get(path, key)).Is(200)["Cache-Control"]);
        }

        Assert.Equal("no-cache, max-age=0, private", (await node.Get("/v1/users/guest", key)).Is(200)["Cache-Control"]);
    }
}
