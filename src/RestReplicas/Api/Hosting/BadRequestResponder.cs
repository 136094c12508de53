using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Replication;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Responds to requests that Kestrel cannot parse, such as a URL or headers beyond its limits, or text that is not HTTP.
/// Kestrel refuses them before any middleware runs, with an empty response. It raises a diagnostic event first, so this
/// class can send a problem instead, which tells the client that nothing was done.
/// </summary>
public sealed class BadRequestResponder(IServiceProvider services) : IObserver<KeyValuePair<string, object?>>
{
    private const string Announcement = "Microsoft.AspNetCore.Server.Kestrel.BadRequest";

    public static void Subscribe(IServiceProvider services) =>
        services.GetRequiredService<DiagnosticListener>().Subscribe(new BadRequestResponder(services), name => name == Announcement);

    public void OnNext(KeyValuePair<string, object?> announced)
    {
        if (announced.Value is IFeatureCollection request
            && request.Get<IHttp2StreamIdFeature>() is null
            && request.Get<IBadRequestExceptionFeature>()?.Error is BadHttpRequestException fault
            && request.Get<IHttpResponseFeature>() is { HasStarted: false })
        {
            Respond(request, fault);
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>Decides by how far Kestrel has come, because its messages differ between runtimes.</summary>
    private static Problem Explain(BadHttpRequestException fault, HttpRequest request)
    {
        if (fault.StatusCode != StatusCodes.Status400BadRequest)
        {
            return Problems.Of(fault);
        }

        var hasFirstLine = !string.IsNullOrEmpty(request.Protocol);
        return hasFirstLine ? Problems.BrokenHeaders(fault) : Problems.BrokenRequestLine();
    }

    private void Respond(IFeatureCollection request, BadHttpRequestException fault)
    {
        // Kestrel has no stream for the body yet, so the body is written into the connection, after the headers.
        using var body = new MemoryStream();
        var context = new DefaultHttpContext(new FeatureCollection(request)) { RequestServices = services, Response = { Body = body } };
        context.Response.Headers.Connection = "close";
        context.Response.Headers[ReplicaHeaders.NodeName] = services.GetRequiredService<INodeView>().Status.Name.Value;
        _ = Explain(fault, context.Request).ExecuteAsync(context);
        _ = request.GetRequiredFeature<IHttpResponseBodyFeature>().StartAsync();
        var content = HttpMethods.IsHead(context.Request.Method) ? [] : body.ToArray();
        _ = request.GetRequiredFeature<IConnectionTransportFeature>().Transport.Output.WriteAsync(content).AsTask();
    }
}
