namespace RestReplicas.Tests.Api.Hosting;

[Tier(Tier.Full)]
public sealed class BrokenUploadTests : FolderTest
{
    [Theory]
    [InlineData("PUT /v1/books/edda", "Content-Length: 100", "{")]
    [InlineData("POST /v1/_batch", "Transfer-Encoding: chunked", "9\r\n{")]
    [InlineData("POST /v1/books/_find", "Content-Length: 100", "{")]
    public async Task A_connection_that_is_reset_during_an_upload_is_not_logged_as_an_error(string request, string length, string start)
    {
        await using var node = await WebNode.StartAlone(Folder, ("Logging:LogLevel:Default", "Error"));
        var log = node.CaptureLog();
        using var client = await node.Connect(
            $"{request} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n{length}\r\nExpect: 100-continue\r\n\r\n");
        using var reader = new StreamReader(client.GetStream());
        Assert.Equal("HTTP/1.1 100 Continue", await reader.ReadLineAsync(Cancelled));
        await client.Client.SendAsync(Encoding.ASCII.GetBytes(start), Cancelled);

        client.Client.Close(timeout: 0); // sends a reset

        await node.Shutdown(); // waits until the request has ended
        Assert.DoesNotContain("exception", log.Text, StringComparison.OrdinalIgnoreCase);
    }
}
