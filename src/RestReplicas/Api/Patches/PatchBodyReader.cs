using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Documents.Patches.Updates;
using RestReplicas.Model.Json;

namespace RestReplicas.Api.Patches;

/// <summary>Reads a merge patch, a JSON Patch or an update that is the body of a request, or a field of it.</summary>
public sealed class PatchBodyReader(RequestBodyReader bodies, RequestWork work, DocumentOptions limits)
{
    public const string MergePatchType = "application/merge-patch+json";

    public const string JsonPatchType = "application/json-patch+json";

    /// <summary>The JSON levels that a JSON Patch or an update adds around its values.</summary>
    private const int JsonLevelsOfPatch = 2;

    private static readonly string[] MediaTypes = [MergePatchType, JsonPatchType, RequestBodyReader.MediaType];

    /// <param name="where">The filters in the request's URL, if it has any.</param>
    public async ValueTask<ReceivedPatch> Read(HttpRequest request, params IReadOnlyList<Filter> where)
    {
        var received = await bodies.ReadBytes(request, limits.MaxBytes, MediaTypes);
        var body = received.Bytes;
        if (received.Problem is { } problem)
        {
            var header = problem.Header ?? ("Accept-Patch", string.Join(", ", MediaTypes)); // RFC 5789 §3.1
            return problem with { Header = header };
        }

        return await Parse(request, body.Length, MayCompile(body), heldBytes: body.Length, () => ReadBody(request, body, where));
    }

    /// <summary>Reads the field <c>patch</c> or <c>update</c> of a query, with the limits of a patch that is a whole body.</summary>
    /// <param name="where">All filters of the query.</param>
    /// <param name="filterBytes">The memory that the query's filter in JSON takes.</param>
    public ValueTask<ReceivedPatch> Read(HttpRequest request, QueryBody query, IReadOnlyList<Filter> where, long filterBytes)
    {
        JsonSlice?[] withFilters = [query.Update, query.ArrayFilters];
        var mayCompile = withFilters.Any(field => field is { } json && JsonFilter.MayHavePattern(json.Text.Span));
        return Parse(request, query.Length, mayCompile, heldBytes: query.Length + filterBytes, () => ReadField(query, where));
    }

    /// <summary>Whether parsing may compile a pattern. Some serializers escape every accent, which alone is no sign of a pattern.</summary>
    internal static bool MayCompile(ReadOnlySpan<byte> body) => JsonFilter.MayHavePattern(body) && UpdateOperators.MayBeIn(body);

    /// <summary>Parses a patch, and reserves the memory of its filters until the response is sent.</summary>
    private async ValueTask<ReceivedPatch> Parse(HttpRequest request, int length, bool mayCompile, long heldBytes, Func<ReceivedPatch> read)
    {
        var received = mayCompile ? await work.Run(request.HttpContext, read) : await work.Run(request.HttpContext, length, read);
        if (received.Patch is Patch.Update { FilterBytes: > 0 and var bytes }
            && bodies.Reserve(request, (int)(heldBytes + bytes)) is { } full)
        {
            return full;
        }

        return received;
    }

    private ReceivedPatch ReadField(QueryBody query, IReadOnlyList<Filter> where)
    {
        if (query is { Patch: not null, Update: not null })
        {
            return Problems.InvalidRequest(QueryField.Update.Name, "The body has both 'patch' and 'update'. Send only one of them.");
        }

        if ((query.Patch ?? query.Update) is not { } value)
        {
            var fields = query.Route.Fields.Where(field => field == QueryField.Patch || field == QueryField.Update).ToList();
            var names = Wording.Alternatives(fields.Select(field => $"'{field.Name}'"));
            var rules = string.Join(' ', fields.Select(field => field.Rule));
            return Problems.InvalidRequest(fields[0].Name, $"The body has no {names}. {rules}");
        }

        if (query.Update is null && ArrayFilters.AreGiven(query.ArrayFilters))
        {
            return Problems.InvalidRequest(ArrayFilters.Field, "'arrayFilters' needs an 'update' in place of 'patch'.");
        }

        var name = query.Update is null ? QueryField.Patch.Name : QueryField.Update.Name;
        var path = $"/{name}";
        if (value.Text.Length > limits.MaxBytes)
        {
            return Problems.TooLarge(limits.MaxBytes) with { Path = path };
        }

        var maxDepth = limits.MaxDepth + JsonLevelsOfPatch;
        if (value.Depth > maxDepth)
        {
            var tooDeep = $"The {name} has more than {maxDepth} levels; Documents:MaxDepth limits the documents in it.";
            return Problems.InvalidPatch(new(tooDeep, value, path));
        }

        if (query.Update is not null)
        {
            return ReadUpdate(value.Text, path, where, query.ArrayFilters);
        }

        var received = ReadPatch(value.Text, path);
        var advice = received.Patch is Patch.Merge merge
            ? MistakenPatches.Explain(value.Text, "the field 'update'") ?? MistakenPatches.ExplainLikelyOperation(merge.Value)
            : null;
        return advice is null ? received : Problems.InvalidPatch(new($"{advice} {MistakenPatches.InOperations}", value, path));
    }

    private ReceivedPatch ReadBody(HttpRequest request, byte[] body, IReadOnlyList<Filter> where)
    {
        if (DocumentValidator.FindFault(body, limits.MaxDepth + JsonLevelsOfPatch, anyRoot: true) is { } malformed)
        {
            return Problems.InvalidPatch(malformed);
        }

        var isObject = JsonSlice.KindOf(body) == JsonValueKind.Object;
        var type = MediaTypeHeaderValue.Parse(request.ContentType).MediaType;

        // Most HTTP libraries send every body as application/json. With that type, an object is a merge patch or an
        // update, and an array a JSON Patch, as in a batch.
        var isPlainJson = type.Equals(RequestBodyReader.MediaType, StringComparison.OrdinalIgnoreCase);
        var merges = isPlainJson ? isObject : type.Equals(MergePatchType, StringComparison.OrdinalIgnoreCase);
        if (merges != isObject)
        {
            var detail = merges
                ? "A merge patch must be a JSON object: any other value would replace the whole document (RFC 7396 §2)."
                : "A JSON Patch is an array of operations (RFC 6902 §3).";
            return Problems.InvalidPatch(new(detail, 0, ""));
        }

        if (isPlainJson && isObject && MistakenPatches.IsUpdate(body))
        {
            return ReadUpdate(body, "", where, arrayFilters: null);
        }

        if (isPlainJson && MistakenPatches.Explain(body, "the body", mayBeUsersValue: false) is { } advice)
        {
            return Problems.InvalidPatch(new($"{advice} To store such a field, send Content-Type: {MergePatchType}.", 0, ""));
        }

        return ReadPatch(body, "");
    }

    private ReceivedPatch ReadPatch(ReadOnlyMemory<byte> json, string path)
    {
        var (patch, fault) = Patch.Read(json, path, limits);
        return fault is null ? new ReceivedPatch(patch, json) : Problems.InvalidPatch(fault);
    }

    private ReceivedPatch ReadUpdate(ReadOnlyMemory<byte> json, string path, IReadOnlyList<Filter> where, JsonSlice? arrayFilters)
    {
        var (filters, filterFault) = ArrayFilters.Read(arrayFilters, path: "");
        if (filterFault is not null)
        {
            return Problems.InvalidPatch(filterFault);
        }

        var (update, fault) = Patch.ReadUpdate(json, path, limits, where, filters);
        byte[] identity = [.. "update "u8, .. json.Span, .. filters.Parsed?.Canonical ?? []];
        return fault is null ? new ReceivedPatch(update, identity) : Problems.InvalidPatch(fault);
    }
}

/// <summary>The patch of a request, or why it is refused.</summary>
/// <param name="Identity">
/// The bytes for an idempotency key's fingerprint: the patch's text. An update has a prefix, because a merge patch can have its text.
/// </param>
public readonly record struct ReceivedPatch(Patch? Patch, ReadOnlyMemory<byte> Identity, Problem? Problem = null)
{
    public static implicit operator ReceivedPatch(Problem problem) => new(Patch: null, Identity: default, problem);
}
