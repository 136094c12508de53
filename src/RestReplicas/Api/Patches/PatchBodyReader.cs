using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Reads a merge patch or a JSON Patch that is the body of a request, or a field of it.</summary>
public sealed class PatchBodyReader(RequestBodyReader bodies, RequestWork work, DocumentOptions limits)
{
    public const string MergePatchType = "application/merge-patch+json";

    public const string JsonPatchType = "application/json-patch+json";

    /// <summary>The JSON levels that a JSON Patch adds around its values.</summary>
    private const int JsonLevelsOfPatch = 2;

    private static readonly string[] MediaTypes = [MergePatchType, JsonPatchType, RequestBodyReader.MediaType];

    public async ValueTask<(Patch? Patch, byte[] Body, Problem? Problem)> Read(HttpRequest request)
    {
        var received = await bodies.ReadBytes(request, limits.MaxBytes, MediaTypes);
        var body = received.Bytes;
        if (received.Problem is { } problem)
        {
            var header = problem.Header ?? ("Accept-Patch", string.Join(", ", MediaTypes)); // RFC 5789 §3.1
            return (null, body, problem with { Header = header });
        }

        var (patch, fault) = await work.Run(request.HttpContext, body.Length, () => Read(request, body));
        return (patch, body, fault);
    }

    /// <summary>Reads the field <c>patch</c> of a query, with the limits of a patch that is a whole body.</summary>
    public (Patch? Patch, Problem? Problem) Read(QueryBody query)
    {
        var field = QueryField.Patch;
        var path = $"/{field.Name}";
        if (query.Patch is not { } value)
        {
            return (null, Problems.InvalidRequest(field.Name, $"The body has no '{field.Name}'. {field.Rule}"));
        }

        if (value.Text.Length > limits.MaxBytes)
        {
            return (null, Problems.TooLarge(limits.MaxBytes) with { Path = path });
        }

        var maxDepth = limits.MaxDepth + JsonLevelsOfPatch;
        var (patch, fault) = value.Depth > maxDepth
            ? (null, new($"The patch has more than {maxDepth} levels; Documents:MaxDepth limits the documents in it.", value, path))
            : Patch.Read(value.Text, path, limits);
        if (patch is Patch.Merge merge && MistakenPatches.ExplainLikely(merge.Value) is { } advice)
        {
            return (null, Problems.InvalidPatch(new(advice, value, path)));
        }

        return (patch, fault is null ? null : Problems.InvalidPatch(fault));
    }

    private (Patch? Patch, Problem? Problem) Read(HttpRequest request, byte[] body)
    {
        if (DocumentValidator.FindFault(body, limits.MaxDepth + JsonLevelsOfPatch, anyRoot: true) is { } malformed)
        {
            return (null, Problems.InvalidPatch(malformed));
        }

        var isObject = JsonSlice.KindOf(body) == JsonValueKind.Object;
        var type = MediaTypeHeaderValue.Parse(request.ContentType).MediaType;

        // Most HTTP libraries send every body as application/json. With that type, an object is a merge patch, and an
        // array a JSON Patch, as in a batch.
        var isPlainJson = type.Equals(RequestBodyReader.MediaType, StringComparison.OrdinalIgnoreCase);
        var merges = isPlainJson ? isObject : type.Equals(MergePatchType, StringComparison.OrdinalIgnoreCase);
        if (merges != isObject)
        {
            var detail = merges
                ? "A merge patch must be a JSON object: any other value would replace the whole document (RFC 7396 §2)."
                : "A JSON Patch is an array of operations (RFC 6902 §3).";
            return (null, Problems.InvalidPatch(new(detail, 0, "")));
        }

        if (isPlainJson && MistakenPatches.ExplainCertain(body) is { } advice)
        {
            return (null, Problems.InvalidPatch(new($"{advice} To store these fields, send Content-Type: {MergePatchType}.", 0, "")));
        }

        var (patch, fault) = Patch.Read(body, "", limits);
        return (patch, fault is null ? null : Problems.InvalidPatch(fault));
    }
}
