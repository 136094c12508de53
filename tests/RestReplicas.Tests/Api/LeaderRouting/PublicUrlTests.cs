namespace RestReplicas.Tests.Api.LeaderRouting;

[Tier(Tier.Full)]
public sealed class PublicUrlTests : FolderTest
{
    [Theory]
    [InlineData("0.0.0.0", true)]
    [InlineData("[::]", true)]
    [InlineData("127.0.0.1", false)]
    public async Task A_public_URL_with_a_wildcard_address_is_accepted_with_a_warning(string host, bool warns)
    {
        var url = $"http://{host}:{Ports.Free()}";
        await using var node = await WebNode.StartAlone(Folder, ("Node:PublicUrl", url), ("Node:PublicListen", $"http://127.0.0.1:{Ports.Free()}"));

        Assert.Equal(warns, node.Node.Warnings.Messages.Any(message => message.ContainsAll(url, "Node:PublicUrl")));
    }
}
