using Microsoft.AspNetCore.Http.Features;

namespace RestReplicas.Api.Access;

/// <summary>Also cancels <c>RequestAborted</c>, and so the whole request, when its key is revoked or its permissions change.</summary>
internal sealed class KeyLifetime(IHttpRequestLifetimeFeature connection, ApiKey key, HttpContext context) : IHttpRequestLifetimeFeature
{
    private CancellationToken? _ended;

    /// <summary>Created on first use, because small reads and writes never need it.</summary>
    public CancellationToken RequestAborted
    {
        get
        {
            if (_ended is not { } ended)
            {
                var source = CancellationTokenSource.CreateLinkedTokenSource(connection.RequestAborted, key.Revoked);
                context.Response.RegisterForDispose(source);
                _ended = ended = source.Token;
            }

            return ended;
        }

        set => _ended = value;
    }

    public static void Begin(HttpContext context, ApiKey key)
    {
        var lifetime = context.Features.GetRequiredFeature<IHttpRequestLifetimeFeature>();
        context.Features.Set<IHttpRequestLifetimeFeature>(new KeyLifetime(lifetime, key, context));
    }

    public void Abort() => connection.Abort();
}
