namespace RestReplicas.Api.Limits;

/// <summary>Disconnects clients that read their response too slowly.</summary>
internal static partial class SlowReader
{
    /// <param name="limit">The limit that the client violated: the name of a setting, or a rate.</param>
    public static void Disconnect(HttpContext context, ILogger log, string limit)
    {
        LogDisconnected(log, context.Connection.RemoteIpAddress, context.Request.Path, limit);
        context.Abort();
    }

    [LoggerMessage(LogLevel.Warning, "A reader of {Path} ({Reader}) was disconnected, because it was too slow ({Limit})")]
    private static partial void LogDisconnected(ILogger log, IPAddress? reader, string path, string limit);
}
