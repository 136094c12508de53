using System.IO.Pipelines;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using RestReplicas.Api.Access;
using RestReplicas.Api.Limits;

namespace RestReplicas.Api.Http.Bodies;

/// <summary>Server-sent events (HTML Living Standard §9.2), created only as fast as the client reads them.</summary>
public sealed class ServerSentEventWriter(PipeWriter body, TimeSpan limit)
{
    public const string MediaType = "text/event-stream";

    /// <summary>The number of bytes to buffer before a flush.</summary>
    public const int BufferSize = 16 * 1024;

    /// <summary>The time that a browser waits before it reconnects.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The time after which a client counts as stalled: longer than an active client needs to read what was written.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(50);

    private int _unflushed;
    private bool _isBlocked; // the client has not read all that was sent, perhaps only half of an event

    /// <summary>Sends events until <c>write</c> returns, the client leaves or is too slow, its key is revoked, or the node stops.</summary>
    /// <param name="limit">How long the client may read nothing before it is disconnected.</param>
    /// <param name="stopping">Cancelled when the node stops. The response then ends immediately and cleanly.</param>
    public static async Task Answer(
        HttpContext context,
        TimeSpan limit,
        ILogger log,
        Func<ServerSentEventWriter, CancellationToken, Task> write,
        CancellationToken stopping)
    {
        SetHeaders(context);
        if (HttpMethods.IsHead(context.Request.Method))
        {
            return;
        }

        var events = new ServerSentEventWriter(context.Response.BodyWriter, limit);
        var revoked = ApiKey.Of(context)?.Revoked ?? CancellationToken.None;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            events.Write($"retry: {RetryDelay.TotalMilliseconds:F0}\n\n");
            await write(events, ending.Token);
            await events.Flush(ending.Token);
        }
        catch (OperationCanceledException) when (!events._isBlocked && IsEndedByNode())
        {
            // Only complete events were sent, and Kestrel ends the response.
        }
        catch (Exception e) when (e is TimeoutException || (e is OperationCanceledException && IsEndedByNode()))
        {
            SlowReader.Disconnect(context, log, "Changes:SendLimit");
        }

        bool IsEndedByNode() => stopping.IsCancellationRequested || revoked.IsCancellationRequested;
    }

    private static ReadOnlySpan<byte> LineBreak => "\ndata: "u8;

    /// <summary>Whether to flush before more is written.</summary>
    public bool IsFull => _unflushed >= BufferSize;

    /// <summary>Writes a comment as a heartbeat.</summary>
    public void Comment() => Write(":\n\n");

    /// <summary>Writes an event, which the next <see cref="Flush"/> sends.</summary>
    /// <param name="name">The type of the event; null for the default, <c>message</c>.</param>
    /// <param name="id">The id that a client sends when it reconnects; null to keep the last one.</param>
    /// <param name="data">The content, which is sent as JSON.</param>
    public void Write(string? name, string? id, object data) => _unflushed += Format(body, name, id, data);

    /// <summary>Writes a part of the text that <see cref="Format"/> has produced.</summary>
    public void Write(ReadOnlySpan<byte> part)
    {
        body.Write(part);
        _unflushed += part.Length;
    }

    /// <summary>
    /// Writes the text of an event. Line breaks in its JSON reach the client as line feeds, because events allow no others.
    /// </summary>
    /// <returns>The length of the text.</returns>
    public static int Format(IBufferWriter<byte> output, string? name, string? id, object data)
    {
        var idLine = id is null ? "" : $"id: {id}\n";
        var nameLine = name is null ? "" : $"event: {name}\n";
        var length = (int)Encoding.UTF8.GetBytes($"{idLine}{nameLine}data: ", output);
        ReadOnlySpan<byte> rest = JsonSerializer.SerializeToUtf8Bytes(data, JsonSerializerOptions.Web);
        for (int end; (end = rest.IndexOfAny((byte)'\r', (byte)'\n')) >= 0; length += end + LineBreak.Length)
        {
            output.Write(rest[..end]);
            output.Write(LineBreak);
            rest = rest[(end + (rest[end..].StartsWith("\r\n"u8) ? 2 : 1))..];
        }

        output.Write(rest);
        output.Write("\n\n"u8);
        return length + rest.Length + 2;
    }

    /// <summary>Waits until the client has read what was written. A disconnected client can continue from its last position.</summary>
    /// <param name="stalled">Called if the client has stopped reading, to release the memory that the node holds for it.</param>
    /// <exception cref="TimeoutException">The client has read nothing for too long.</exception>
    public async ValueTask Flush(CancellationToken cancelled, Action? stalled = null)
    {
        if (_unflushed == 0)
        {
            return;
        }

        _unflushed = 0;
        var flush = body.FlushAsync(cancelled);
        if (flush.IsCompleted)
        {
            await flush;
            return;
        }

        _isBlocked = true;
        var sent = flush.AsTask();
        if (stalled is not null && await Task.WhenAny(sent, Task.Delay(Stall, cancelled)) != sent)
        {
            stalled();
        }

        await sent.WaitAsync(limit, cancelled);
        _isBlocked = false;
    }

    /// <summary>Disables caching, buffering by proxies, and Kestrel's minimum data rate: <see cref="Flush"/> has its own limit.</summary>
    private static void SetHeaders(HttpContext context)
    {
        context.Response.ContentType = $"{MediaType}; charset=utf-8"; // Python's requests would read Latin-1
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers["X-Accel-Buffering"] = "no";
        if (context.Features.Get<IHttpMinResponseDataRateFeature>() is { } rate)
        {
            rate.MinDataRate = null;
        }
    }

    private void Write(string text) => _unflushed += (int)Encoding.UTF8.GetBytes(text, body);
}
