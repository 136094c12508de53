using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Sending;

/// <summary>A request that can be sent to several nodes in turn, with the same effect.</summary>
/// <param name="Path">The path, from its first slash, without the query.</param>
internal sealed record Request(HttpMethod Method, string Path)
{
    public const string ApiKeyHeader = "X-Api-Key";

    private const int BytesPerSecond = 1 << 20;

    /// <summary>The longest timeout that nodes accept by default.</summary>
    public static TimeSpan LongestTimeout { get; } = TimeSpan.FromMinutes(1);

    public RequestQuery Query { get; init; } = RequestQuery.Empty;

    public ReadOnlyMemory<byte> Body { get; init; }

    public string MediaType { get; init; } = "application/json";

    /// <summary>The key with which a write is applied only once, however often it is sent; null for reads.</summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>The user for whom a write is made; null or empty for none.</summary>
    public string? Actor { get; init; }

    /// <summary>The version that the document must have.</summary>
    public string? IfVersion { get; init; }

    /// <summary>Whether there must be no document yet.</summary>
    public bool IfAbsent { get; init; }

    public ReadConsistency Consistency { get; init; }

    /// <summary>Whether the route has no parameters for consistency and timeout.</summary>
    public bool IsPlain { get; init; }

    /// <summary>How long the node may wait before it answers.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Whether 404 is a result, and not an error.</summary>
    public bool MayFindNothing { get; init; }

    public bool IsWrite => IdempotencyKey is not null;

    /// <summary>True for writes, and for a read that precedes a write: the leader has the newest state.</summary>
    public bool PrefersLeader { get => IsWrite || field; init; }

    /// <summary>
    /// Whether the node may read many documents. A query always has a timeout, so the node responds before the client gives up.
    /// </summary>
    public bool IsQuery { get; init; }

    /// <summary>Whether the attempt may use the rest of the call's time. The node's timeout is then nearly that long.</summary>
    public bool IsLong { get; init; }

    /// <summary>Whether the request continues a query that has just needed more time, so that its first attempt is long.</summary>
    public bool BeginsLong { get; init; }

    /// <summary>Whether a list that <see cref="AcceptsPart"/> is expected to be empty, so that the node need not explain that.</summary>
    public bool DeclinesHint { get; init; }

    /// <summary>Whether a list that <see cref="AcceptsPart"/> also needs the number of all matches.</summary>
    public bool WantsCount { get; init; }

    /// <summary>Whether the caller follows <c>next</c>, so that a node may respond with a part if it cannot finish.</summary>
    public bool AcceptsPart { get; init; }

    /// <summary>Whether the program has written a timeout into its query string.</summary>
    public bool HasOwnTimeout => Has("timeout");

    /// <summary>Whether the request is a read for which neither the call nor its query string names a consistency.</summary>
    public bool LacksConsistency =>
        ReadsOwnWrites && Consistency.IsUnset && !(Has("consistency") || Has("maxStaleness") || Has("minPosition") || Has(".at"));

    public bool ReadsOwnWrites => !IsWrite && !IsPlain && Consistency.IsSession;

    /// <summary>The path without the document's id, for span names, which should have a low cardinality.</summary>
    public string Route => Path.IndexOf('/', 4) is > 0 and var end ? Path[..end] : Path;

    /// <summary>Returns the same request for the next page or step; null if there is none.</summary>
    /// <param name="cursor">The member <c>next</c> of the answer.</param>
    public Request? After(string? cursor) =>
        cursor is null ? null : this with { Query = Query.Prepend(QueryParameter.Of("cursor", cursor)) };

    /// <summary>Whether the query has a parameter.</summary>
    public bool Has(string name) => Query.Has(name);

    /// <param name="timeout">The timeout for a small request.</param>
    public TimeSpan TimeoutOf(TimeSpan timeout) => timeout + Wait + TimeSpan.FromSeconds((double)Body.Length / BytesPerSecond);

    /// <param name="minPosition">
    /// The position that the state must include for this store's session; null if the node is known to have it.
    /// </param>
    /// <param name="limit">The node's time limit.</param>
    public HttpRequestMessage CreateMessage(Node node, string? apiKey, string? minPosition, TimeSpan limit)
    {
        var message = new HttpRequestMessage(Method, node.Address + Path + QueryFor(minPosition, limit));
        if (apiKey is not null)
        {
            message.Headers.TryAddWithoutValidation(ApiKeyHeader, apiKey);
        }

        if (AcceptsPart)
        {
            var others = (WantsCount ? "count=exact, " : "") + (DeclinesHint ? "return=minimal, " : "");
            message.Headers.TryAddWithoutValidation("Prefer", others + "partial");
        }

        if (IsWrite || !Body.IsEmpty)
        {
            message.Content = new RequestBody(Body);
            if (!Body.IsEmpty)
            {
                message.Content.Headers.TryAddWithoutValidation("Content-Type", MediaType);
            }
        }

        if (IsWrite)
        {
            message.Headers.TryAddWithoutValidation("Idempotency-Key", IdempotencyKey);
            if (!string.IsNullOrEmpty(Actor))
            {
                message.Headers.TryAddWithoutValidation(ActorHeader.Name, Uri.EscapeDataString(Actor));
            }

            if (IfVersion is not null)
            {
                message.Headers.TryAddWithoutValidation("If-Match", IfVersion == "*" ? IfVersion : $"\"{IfVersion}\"");
            }
            else if (IfAbsent)
            {
                message.Headers.TryAddWithoutValidation("If-None-Match", "*");
            }
        }

        return message;
    }

    /// <summary>
    /// Returns the query with a timeout below the limit. A node that waits for others, such as a leader without a majority, then still
    /// answers in time, so a node that does not answer at all is unavailable and can be avoided for a while.
    /// </summary>
    private string QueryFor(string? minPosition, TimeSpan limit)
    {
        if (Query.NeedsBody)
        {
            throw new UnreachableException("A URL would lose the query's conditions.");
        }

        var consistency = IsWrite || IsPlain ? null : Consistency.ToParameter(minPosition);
        var needsTimeout = IsWrite || (!HasOwnTimeout && (IsQuery || consistency is not null));
        var timeout = (long)Math.Clamp(limit.TotalMilliseconds * (IsLong ? 0.95 : 0.8), 1, LongestTimeout.TotalMilliseconds);
        var parameters = Query.Prepend(needsTimeout ? QueryParameter.Of("timeout", timeout) : null, consistency).Parameters;
        return parameters is [] ? "" : $"?{QueryParameter.Join(parameters)}";
    }
}

/// <summary>
/// A body that records whether any part of the request may have been sent: it is not read before there is a connection. Writes without
/// content have an empty body for that purpose.
/// </summary>
internal sealed class RequestBody(ReadOnlyMemory<byte> bytes) : HttpContent
{
    public bool WasSent { get; private set; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        WasSent = true;
        return stream.WriteAsync(bytes, cancellationToken).AsTask();
    }

    protected override bool TryComputeLength(out long length)
    {
        length = bytes.Length;
        return true;
    }
}
