using Microsoft.AspNetCore.Http.Features;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Encodes the path that this node has checked and routed, so that neither the leader nor a client can read another path in it
/// ("\..", "%2e"). An id keeps the client's spelling, because our clients follow only a redirect to the path that they have sent.
/// </summary>
internal static partial class EncodedPath
{
    public static string Of(HttpRequest request)
    {
        var routed = request.Path.Value!;
        var sent = request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget.Split('?')[0] ?? "";
        return OnlyNames().IsMatch(sent) && Uri.UnescapeDataString(sent) == routed
            ? sent
            : new PathString(routed.Replace("%", "%25", StringComparison.Ordinal)).ToUriComponent();
    }

    [GeneratedRegex(@"^(?:[A-Za-z0-9/._~@:+='-]|%(?i:27|2B|3A|3D|40|7C))+\z")]
    private static partial Regex OnlyNames();
}
