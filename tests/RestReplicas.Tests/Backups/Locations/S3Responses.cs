namespace RestReplicas.Tests.Backups.Locations;

/// <summary>A server that answers what a test says, for what no server does that can be installed.</summary>
internal sealed partial class S3Responses : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    /// <param name="answer">Takes a whole request and gives a whole response; null breaks the connection.</param>
    public S3Responses(Func<string, string?> answer)
    {
        _listener.Start();
        _ = Serve(answer);
    }

    /// <summary>Each answer stops where its text ends, and its connection stays open until the other side gives up.</summary>
    public bool Stops { get; init; }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public static string Response(int status, string body, string type = "application/xml") =>
        $"HTTP/1.1 {status} It\r\nContent-Type: {type}\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n{body}";

    /// <summary>What another server answers.</summary>
    public static string Forward(string request, Uri server)
    {
        using var client = new TcpClient(server.Host, server.Port);
        var stream = client.GetStream();
        stream.Write(Encoding.Latin1.GetBytes(request.Insert(request.IndexOf('\n', StringComparison.Ordinal) + 1, "Connection: close\r\n")));
        using var answer = new StreamReader(stream, Encoding.Latin1);
        return answer.ReadToEnd();
    }

    public void Dispose() => _listener.Dispose();

    private async Task Serve(Func<string, string?> answer)
    {
        try
        {
            while (true)
            {
                using var client = await _listener.AcceptTcpClientAsync();
                await Answer(client.GetStream(), answer);
            }
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            // The listener was disposed.
        }
    }

    private async Task Answer(NetworkStream stream, Func<string, string?> answer)
    {
        var piece = new byte[1 << 16];
        var request = "";
        try
        {
            for (int read; !IsWhole(request) && (read = await stream.ReadAsync(piece)) > 0;)
            {
                request += Encoding.Latin1.GetString(piece, 0, read);
            }

            await stream.WriteAsync(Encoding.Latin1.GetBytes(answer(request) ?? ""));
            while (Stops && await stream.ReadAsync(piece) > 0)
            {
            }
        }
        catch (IOException)
        {
            // The client has given up, and may come again.
        }
    }

    private static bool IsWhole(string request) =>
        request.IndexOf("\r\n\r\n", StringComparison.Ordinal) is > 0 and var end
        && request.Length >= end + 4 + (Length().Match(request) is { Success: true } length ? int.Parse(length.Groups[1].Value, null) : 0);

    [GeneratedRegex("Content-Length: ([0-9]+)", RegexOptions.IgnoreCase)]
    private static partial Regex Length();
}
