using System.Buffers.Binary;
using System.Net.Http.Headers;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Benchmarks.Driving;

/// <summary>A gRPC call that is always the same.</summary>
/// <param name="Message">In protobuf.</param>
/// <param name="Answered">What a good answer has in it.</param>
/// <param name="Proof">A call that is answered well only if this one did what it says.</param>
internal sealed record GrpcCall(string Path, byte[] Message, string Answered = "", GrpcCall? Proof = null) : ILoad
{
    public const string ContentType = "application/grpc";
    private const int HeadBytes = 5;
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    /// <summary>As it goes over the wire: not compressed, so many bytes, the message.</summary>
    public byte[] Frame
    {
        get
        {
            var frame = new byte[HeadBytes + Message.Length];
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), Message.Length);
            Message.CopyTo(frame, HeadBytes);
            return frame;
        }
    }

    public Task<Driven> Drive(Uri member, int connections, TimeSpan time, CancellationToken cancelled, bool check = false, Func<double>? cpu = null) =>
        H2Load.Drive(member, this, connections, time, cancelled);

    /// <summary>Calls once.</summary>
    /// <returns>The answer's length in bytes, as a frame.</returns>
    /// <exception cref="Refusal">The answer is no success: HTTP says 200 then too.</exception>
    public async Task<int> Ask(Uri member, CancellationToken cancelled)
    {
        using var http = new HttpClient(new ConnectErrorHandler(new() { UseProxy = false })) { Timeout = AnswerLimit };
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(member, Path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(Frame) { Headers = { ContentType = new MediaTypeHeaderValue(ContentType) } },
        };
        request.Headers.TE.Add(new("trailers"));
        try
        {
            using var answer = await http.SendAsync(request, cancelled);
            var body = await answer.Content.ReadAsByteArrayAsync(cancelled);

            // An error comes without a message, and then in the headers.
            var status = Said(answer, "grpc-status");
            return status == "0" && body.Length > HeadBytes && body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(Answered)) >= 0
                ? body.Length
                : throw new Refusal($"{request.RequestUri} answers with grpc-status {status}, "
                    + (status == "0" ? $"but without '{Answered}'." : Said(answer, "grpc-message")));
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            throw new Refusal($"{request.RequestUri} does not answer: {error.Message}");
        }
    }

    private static string Said(HttpResponseMessage answer, string name) =>
        answer.TrailingHeaders.Concat(answer.Headers)
            .Where(h => h.Key.Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(h => string.Join(' ', h.Value))
            .FirstOrDefault("");
}
