using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http;

/// <summary>The body of a request.</summary>
/// <param name="Bytes">The content, decompressed. Empty if there is a problem.</param>
/// <param name="Problem">Why the request is refused; null if it is not.</param>
public sealed record RequestBody(byte[] Bytes, Problem? Problem = null)
{
    /// <summary>Returns the body of a request as it was read; empty if it has none.</summary>
    public static ReadOnlyMemory<byte> Of(HttpContext context) => context.Features.Get<RequestBody>()?.Bytes ?? [];

    public static implicit operator RequestBody(Problem problem) => new([], problem);
}
