namespace RestReplicas.Configuration;

/// <summary>Parses settings for the addresses to listen on: one, or several separated by <c>;</c>.</summary>
public static class ListenAddress
{
    /// <summary>All addresses of the machine: on <c>[::]</c>, Kestrel accepts IPv4 as well.</summary>
    private static readonly string Any = Socket.OSSupportsIPv6 ? "://[::]" : "://0.0.0.0";

    /// <summary>
    /// Returns an empty list if an address is not valid. <c>*</c> and <c>+</c> mean all IPv4 and IPv6 addresses of the machine.
    /// </summary>
    public static IReadOnlyList<Uri> ParseAll(string text)
    {
        var urls = text.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(part => part.Replace("://*", Any, StringComparison.Ordinal).Replace("://+", Any, StringComparison.Ordinal))
            .Select(ParseOne)
            .ToList();
        return urls.Contains(null) ? [] : [.. urls.OfType<Uri>()];
    }

    public static bool IsTls(Uri url) => url.Scheme == Uri.UriSchemeHttps;

    /// <summary>Whether a server cannot listen on both addresses at the same time.</summary>
    public static bool Overlap(Uri one, Uri other) => one.Port == other.Port && (one.Host == other.Host || IsAny(one) || IsAny(other));

    private static Uri? ParseOne(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && (url.Scheme == Uri.UriSchemeHttp || IsTls(url)) ? url : null;

    private static bool IsAny(Uri url) =>
        IPAddress.TryParse(url.DnsSafeHost, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
}
