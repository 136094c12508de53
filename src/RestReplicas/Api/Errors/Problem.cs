using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Errors;

/// <summary>An error response (RFC 9457), always <c>application/problem+json</c>. <see cref="Problems"/> lists them all.</summary>
/// <param name="Detail">The cause, whether anything was changed, and the remedy, in sentences.</param>
public sealed record Problem(string Type, int Status, string Title, string Detail) : IResult
{
    /// <summary>Whether the request had an effect. Must be set if it had one, or if that is unknown.</summary>
    public string Outcome { get; init; } = Problems.Outcomes.None;

    /// <summary>The position of the write, if it has one.</summary>
    public Position? Position { get; init; }

    /// <summary>The position after which all changes are still available.</summary>
    public Position? Oldest { get; init; }

    /// <summary>The restore point before a state that is not stored.</summary>
    public Position? Before { get; init; }

    /// <summary>The restore point after that state, if there is one yet.</summary>
    public Position? After { get; init; }

    /// <summary>The query parameter, path segment or header that caused the error.</summary>
    public string? Parameter { get; init; }

    /// <summary>This and the next three properties say where the error is, as described in <see cref="ProblemBody"/>.</summary>
    public long? Offset { get; init; }

    public string? Path { get; init; }

    public int? Operation { get; init; }

    public string? Target { get; init; }

    public CurrentVersion? Current { get; init; }

    /// <summary>This and the next three properties say which constraint was broken, as described in <see cref="ProblemBody"/>.</summary>
    public string? Index { get; init; }

    public string? Holder { get; init; }

    public IReadOnlyList<string>? Ids { get; init; }

    public IReadOnlyList<ErrorBody>? Errors { get; init; }

    public string? Hint { get; init; }

    /// <summary>A JSON object whose fields are added to the body: the counts of a bulk change, and its cursor.</summary>
    public byte[]? Progress { get; init; }

    /// <summary>Whether the request was refused because its <c>timeout</c> was too short.</summary>
    public bool HasTimedOut { get; init; }

    /// <summary>The value of Retry-After in seconds.</summary>
    public int? RetryAfter { get; init; }

    public bool Replayed { get; init; }

    /// <summary>A header that the status requires; with 415, the supported types or encodings.</summary>
    public (string Name, string Value)? Header { get; init; }

    /// <summary>Does not escape quotes, because people read this in a terminal and no browser parses it as HTML.</summary>
    private static readonly JsonSerializerOptions Readable = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.StatusCode = Status;
        response.ContentType = ContentTypes.Problem;
        response.Headers.CacheControl = "no-store";
        response.Headers.RetryAfter = RetryAfter?.ToString(System.Globalization.CultureInfo.InvariantCulture);
        response.Headers["Idempotency-Replayed"] = Replayed ? "true" : null;
        if (Header is var (name, value))
        {
            response.Headers[name] = value;
        }

        var body = Render(httpContext.RequestServices.GetRequiredService<INodeView>().Status.LeaderUrl());
        response.ContentLength = body.Length;

        // Not cancelled: a client that closed its sending half too early counts as disconnected, but may still read the
        // response.
        return response.Body.WriteAsync(body, CancellationToken.None).AsTask();
    }

    /// <param name="leader">The leader's public URL, if one is known.</param>
    public byte[] Render(string? leader)
    {
        var body = new ProblemBody(
            Type, Title, Status, Detail, Outcome, Position?.ToString(), Oldest?.ToString(), leader, Parameter,
            Offset, Path, Operation, Target, Current?.Version?.ToString(), Index, Holder, Ids, Errors, Hint, HasTimedOut ? true : null,
            Before?.ToString(), After?.ToString());
        var json = JsonSerializer.SerializeToNode(body, Readable)!.AsObject();
        if (Current is { Version: null })
        {
            json["current"] = null; // there is no document
        }

        foreach (var (name, value) in Progress is null ? [] : JsonNode.Parse(Progress)!.AsObject())
        {
            json[name] = value?.DeepClone();
        }

        return JsonSerializer.SerializeToUtf8Bytes(json, Readable);
    }
}

/// <param name="Version">The document's version; null if there is no document.</param>
public sealed record CurrentVersion(Position? Version);

/// <summary>The body of an error response (RFC 9457).</summary>
/// <param name="Outcome">
/// <c>none</c>: the request certainly had no effect; <c>committed</c>: it had one; <c>unknown</c>: it may have had one.
/// </param>
/// <param name="Position">The write's position, if it has one.</param>
/// <param name="Oldest">With <c>history-gone</c>: the position after which all changes are still available.</param>
/// <param name="Leader">The leader's public URL, if one is known.</param>
/// <param name="Parameter">The query parameter, path segment or header at fault.</param>
/// <param name="Offset">The offset of the invalid byte in the body.</param>
/// <param name="Path">A JSON Pointer to the invalid value in the body.</param>
/// <param name="Operation">The index of the failed operation in a batch or a JSON Patch.</param>
/// <param name="Target">A JSON Pointer to the location in the document where the patch failed.</param>
/// <param name="Current">The document's version; null if there is no document.</param>
/// <param name="Index">The unique index that refuses the write.</param>
/// <param name="Holder">The id of the document that has the value, if the key may read the collection.</param>
/// <param name="Ids">The stored documents that break a new unique index, if the key may read the collection.</param>
/// <param name="Errors">Up to ten locations where a document does not fit the schema, or the location where a schema is wrong.</param>
/// <param name="Hint">With <c>not-found</c> for a filter: a possible mistake in the filter.</param>
/// <param name="TimedOut">True if the request was refused for lack of time, so that a longer <c>timeout</c> may help.</param>
/// <param name="Before">With <c>no-restore-point</c>: the last stored state before the requested one.</param>
/// <param name="After">With <c>no-restore-point</c>: the next stored state, if there is one yet.</param>
public sealed record ProblemBody(
    string Type,
    string Title,
    int Status,
    string Detail,
    string Outcome,
    string? Position,
    string? Oldest,
    string? Leader,
    string? Parameter,
    long? Offset,
    string? Path,
    int? Operation,
    string? Target,
    string? Current,
    string? Index,
    string? Holder,
    IReadOnlyList<string>? Ids,
    IReadOnlyList<ErrorBody>? Errors,
    string? Hint,
    bool? TimedOut,
    string? Before,
    string? After)
{
    /// <summary>For a bulk change that has had an effect: the counts that a success has, and <c>next</c>.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Progress { get; init; }
}

/// <summary>An error at a location in the body.</summary>
/// <param name="Place">A JSON Pointer as a URI fragment: <c>#/nights/0</c>.</param>
/// <param name="Detail">The description of the error at that location.</param>
public sealed record ErrorBody([property: JsonPropertyName("pointer")] string Place, string Detail);
