namespace RestReplicas.Common;

internal static class SocketErrors
{
    /// <summary>Returns the rest of a sentence that begins with an address. Errors that take turns have the same words.</summary>
    public static string Describe(SocketError error) => error switch
    {
        SocketError.ConnectionRefused => "refuses connections",
        SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain => "has a host name that does not resolve",
        _ => "does not respond",
    };
}
