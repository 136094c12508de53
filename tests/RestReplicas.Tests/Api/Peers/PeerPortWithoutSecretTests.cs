namespace RestReplicas.Tests.Api.Peers;

/// <summary>A peer port without a secret is on loopback, where a browser reaches it.</summary>
public sealed class PeerPortWithoutSecretTests : FolderTest
{
    [Theory]
    [InlineData("Host", "localhost", 200)]
    [InlineData("Host", "evil.example", 403)]
    [InlineData("Origin", "http://localhost:3000", 403)]
    [InlineData("Sec-Fetch-Site", "same-origin", 403)]
    public async Task The_port_refuses_pages_and_foreign_host_names(string header, string value, int status)
    {
        await using var node = await WebNode.StartAlone(Folder);
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{node.Status.Address.PeerUrl}/peer/status");
        request.Headers.Add("Replica-Secret", "none");
        request.Headers.Add(header, value);

        using var response = await http.SendAsync(request, Cancelled);

        Assert.Equal(status, (int)response.StatusCode);
    }
}
