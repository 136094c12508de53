using System.Text.Encodings.Web;
using Microsoft.OpenApi;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Api.OpenApi;
using RestReplicas.Common;
using RestReplicas.Scheduling;
using Swashbuckle.AspNetCore.Swagger;

namespace RestReplicas.Api.Swagger;

/// <summary>
/// Generates the document once, on the pool for reads, because that can take seconds. Only its servers are listed for each request.
/// </summary>
/// <param name="services">Provides the generator, whose creation is costly, too.</param>
internal sealed class OpenApiDocuments(
    IServiceProvider services, ClusterStatusCollector collector, Scheduler scheduler, AccessOptions access, ForwardedPorts ports)
{
    /// <summary>The maximum number of servers in the document, because Swagger UI shows them in a menu.</summary>
    private const int MaxServers = 32;

    /// <summary>The place for the list of servers. Quotes inside strings are escaped, so no description contains this text.</summary>
    private const string NoServers = "\"servers\": []";

    /// <summary>Writes quotes and letters without <c>\u</c> escapes, because people read this too.</summary>
    private static readonly JsonSerializerOptions Readable = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly Lazy<Task<Parts>> _whole = new(() => GenerateOnPool(services, scheduler, PlainDocument.Rewrite));
    private readonly Lazy<Task<Parts>> _forGenerators = new(() => GenerateOnPool(services, scheduler, GeneratorDocument.Rewrite));
    private readonly Lazy<Task<Parts>> _forPage =
        new(() => GenerateOnPool(services, scheduler, api => PageDocument.Rewrite(api, access.NeedsKey)));

    /// <param name="toGenerator">Whether to send the document as <see cref="GeneratorDocument"/> rewrites it.</param>
    public async Task Send(HttpContext context, bool toGenerator) =>
        await Send(context, await (toGenerator ? _forGenerators : _whole).Value);

    /// <summary>Sends the document as <see cref="PageDocument"/> rewrites it.</summary>
    public async Task SendToPage(HttpContext context) => await Send(context, await _forPage.Value);

    /// <summary>Sends the list of servers alone, to clients that look for the nodes.</summary>
    public Task SendServers(HttpContext context) => Send(context, new Parts("{"u8.ToArray(), "}"u8.ToArray()));

    /// <summary>Lists the nodes that the client can reach as servers, so that it can send requests directly to the leader.</summary>
    private async Task Send(HttpContext context, Parts document)
    {
        var cluster = await collector.Take(context.RequestAborted);
        string Label(string node) => node == cluster.Leader ? $"{node}, which leads" : node;
        var nodes = cluster.Nodes.Where(node => node.PublicUrl is { } url && !ports.WouldMislead(context.Request, url));
        Server[] servers =
        [
            new($"{context.Request.PathBase.ToUriComponent()}/", $"this address: {Label(cluster.Node)}"),
            .. nodes.Take(MaxServers).Select(node => new Server(node.PublicUrl!, Label(node.Name))),
        ];
        context.Response.ContentType = ContentTypes.Json;
        context.Response.Headers.CacheControl = "no-cache";
        await context.Response.Body.WriteAsync(document.Before, context.RequestAborted);
        var member = Encoding.UTF8.GetBytes($"\"servers\": {JsonSerializer.Serialize(servers, Readable)}");
        await context.Response.Body.WriteAsync(member, context.RequestAborted);
        await ResponsePieces.Write(context, context.Response.Body, document.After, context.RequestAborted);
    }

    private static Task<Parts> GenerateOnPool(IServiceProvider services, Scheduler scheduler, Action<JsonNode> rewrite) =>
        scheduler.Reads.Run(ClientId.Everybody, Deadline.After(TimeSpan.FromDays(1)), () => Generate(services, rewrite)).AsTask();

    private static Parts Generate(IServiceProvider services, Action<JsonNode> rewrite)
    {
        var document = services.GetRequiredService<ISwaggerProvider>().GetSwagger(OpenApiEndpoints.Version);
        OpenApiEndpoints.Complete(document, services.GetRequiredService<DocumentedLimits>());
        using var text = new StringWriter();
        document.SerializeAsV3(new OpenApiJsonWriter(text));
        var api = JsonNode.Parse(text.ToString())!.AsObject();
        rewrite(api);
        NullableReferences.Rewrite(api);
        api.Remove("servers");
        api.Insert(api.IndexOf("info") + 1, "servers", new JsonArray());
        var json = api.ToJsonString(Readable);
        var at = json.IndexOf(NoServers, StringComparison.Ordinal);
        return new(Encoding.UTF8.GetBytes(json[..at]), Encoding.UTF8.GetBytes(json[(at + NoServers.Length)..]));
    }

    private sealed record Server(string Url, string Description);

    /// <summary>The document before and after its servers.</summary>
    private sealed record Parts(ReadOnlyMemory<byte> Before, ReadOnlyMemory<byte> After);
}
