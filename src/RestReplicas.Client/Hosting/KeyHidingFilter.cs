using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Http.Logging;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client.Hosting;

/// <summary>
/// Takes the API key out of a request while the request passes a logging handler of <see cref="IHttpClientFactory"/>, which logs all
/// headers at the level Trace. <c>RedactLoggedHeaders</c> is not enough, because a later call replaces it.
/// </summary>
internal sealed class KeyHidingFilter : IHttpMessageHandlerBuilderFilter
{
    private static readonly HttpRequestOptionsKey<string> HiddenKey = new("RestReplicas.ApiKey");

    /// <summary>The first filter finishes last, so it sees the handlers that the factory's own filter adds.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (!services.Any(service => !service.IsKeyedService && service.ImplementationInstance is KeyHidingFilter))
        {
            services.Insert(0, ServiceDescriptor.Singleton<IHttpMessageHandlerBuilderFilter>(new KeyHidingFilter()));
        }
    }

    public Action<HttpMessageHandlerBuilder> Configure(Action<HttpMessageHandlerBuilder> next) => builder =>
    {
        next(builder);
        if (StoreName.IsOfHttpClient(builder.Name))
        {
            SurroundLoggers(builder.AdditionalHandlers);
        }
    };

    private static void SurroundLoggers(IList<DelegatingHandler> handlers)
    {
        for (var i = handlers.Count - 1; i >= 0; i--)
        {
            if (handlers[i] is LoggingScopeHttpMessageHandler or LoggingHttpMessageHandler)
            {
                handlers.Insert(i + 1, new RestoringHandler());
                handlers.Insert(i, new HidingHandler());
            }
        }
    }

    private sealed class HidingHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Headers.NonValidated.TryGetValues(Request.ApiKeyHeader, out var key))
            {
                request.Options.Set(HiddenKey, key.ToString());
                request.Headers.Remove(Request.ApiKeyHeader);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class RestoringHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Options.Remove(HiddenKey.Key, out var key))
            {
                request.Headers.TryAddWithoutValidation(Request.ApiKeyHeader, (string?)key);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
