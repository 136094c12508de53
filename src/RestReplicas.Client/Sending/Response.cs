using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Sending;

/// <summary>A response that has been read to its end.</summary>
internal sealed class Response
{
    /// <summary>Names the cluster that answered. Set by a load balancer that distributes collections over several clusters.</summary>
    public const string ClusterHeader = "Replica-Cluster";

    /// <summary>
    /// The upper limit for <c>Retry-After</c>. A proxy may ask for an hour, although the node could answer other requests.
    /// </summary>
    private static readonly TimeSpan LongestRetryAfter = TimeSpan.FromSeconds(10);

    private readonly bool _isPage;
    private readonly bool _saysExpiry;
    private readonly bool _mayExpire;

    private Response(HttpResponseMessage response)
    {
        Status = response.StatusCode;
        Position = Header(response, "Replica-Position");
        Cluster = Header(response, ClusterHeader);
        At = Header(response, "Replica-At");
        RequestName = Header(response, "Replica-Request");
        Location = response.Headers.Location;
        RetryAfter = RetryAfterOf(response);
        Version = VersionOf(Header(response, "ETag"));
        Author = Header(response, "Replica-Updated-By") is { } author ? Uri.UnescapeDataString(author) : null;
        _isPage = response.Content.Headers.NonValidated.TryGetValues("Content-Type", out var type)
            && type.ToString().StartsWith("text/html", StringComparison.OrdinalIgnoreCase);
        var expiry = Header(response, "Replica-Expires");
        ExpiresAt = DateTimeOffset.TryParse(expiry, CultureInfo.InvariantCulture, out var moment) ? moment : null;
        _saysExpiry = ExpiresAt is not null || expiry == "never";
        _mayExpire = response.Content.Headers.NonValidated.Contains("Expires");
    }

    public HttpStatusCode Status { get; }

    /// <summary>False for an HTML page, such as a login page: it comes from a proxy.</summary>
    public bool IsSuccess => (int)Status is >= 200 and < 300 && !_isPage;

    public bool IsRedirect => Status is HttpStatusCode.TemporaryRedirect or HttpStatusCode.PermanentRedirect;

    /// <summary>Whether the same request may have another answer at another node, or a little later.</summary>
    public bool IsTemporary => IsRedirect || (int)Status is 408 or 429 or >= 500 and <= 504;

    /// <summary>A write's position in the log, or the position of the state that was read.</summary>
    public string? Position { get; }

    /// <summary>The cluster of <see cref="Position"/>, if a load balancer has several clusters behind it.</summary>
    public string? Cluster { get; }

    /// <summary>The position of the earlier state that was read.</summary>
    public string? At { get; }

    /// <summary>The name by which a change of many documents is undone.</summary>
    public string? RequestName { get; }

    /// <summary>The address of a redirect.</summary>
    public Uri? Location { get; }

    public TimeSpan? RetryAfter { get; }

    /// <summary>The time when the document expires; null if never. Not read from <c>Expires</c>, which proxies set for caches.</summary>
    public DateTimeOffset? ExpiresAt { get; }

    /// <summary>The document's version, from its entity tag. Null if a proxy removed or replaced the tag.</summary>
    public string? Version { get; }

    /// <summary>The author of the document; null if that is not stored.</summary>
    public string? Author { get; }

    public ReadOnlyMemory<byte> Body { get; private set; }

    /// <param name="silence">Cancels the request when nothing has arrived for <paramref name="limit"/>.</param>
    public static async ValueTask<Response> Read(HttpResponseMessage response, CancellationTokenSource silence, TimeSpan limit)
    {
        var answer = new Response(response);
        var expected = response.Content.Headers.ContentLength;
        var body = new ArrayBufferWriter<byte>();
        var stream = await response.Content.ReadAsStreamAsync(silence.Token).ConfigureAwait(false);
        while (body.WrittenCount != expected)
        {
            var missing = (expected - body.WrittenCount) ?? 4096;
            var buffer = body.GetMemory((int)Math.Min(missing, 1 << 20));
            var read = await stream.ReadAsync(buffer, silence.Token).ConfigureAwait(false);
            if (read == 0)
            {
                break;
            }

            body.Advance(read);
            silence.CancelAfter(limit);
        }

        answer.Body = body.WrittenMemory;
        return answer;
    }

    public TBody Read<TBody>(JsonTypeInfo<TBody> type) =>
        JsonSerializer.Deserialize(Body.Span, type) ?? throw new JsonException("The answer is null.");

    /// <summary>
    /// Whether the headers say when a document expires. They do not if a proxy removed some
    /// headers.
    /// </summary>
    /// <param name="isForWrite">
    /// Whether a write follows. Otherwise, a document without any header for its expiry is assumed never to expire.
    /// </param>
    public bool SaysExpiry(bool isForWrite) => _saysExpiry || !(isForWrite || _mayExpire);

    /// <summary>Whether a node says that there is no such document. A 404 from a proxy does not count.</summary>
    public bool SaysNotFound() => Status == HttpStatusCode.NotFound && ReadProblem().Type == "not-found";

    /// <summary>Returns the version that a write made.</summary>
    public string ReadVersion() => Version ?? Read(WireFormat.Default.WriteResponse).Version;

    /// <summary>Reads the problem in the body. Returns an empty one if a proxy answered.</summary>
    public Problem ReadProblem()
    {
        try
        {
            return Read(WireFormat.Default.Problem);
        }
        catch (JsonException)
        {
            return new();
        }
    }

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : null;

    private static TimeSpan? RetryAfterOf(HttpResponseMessage response)
    {
        if (response.StatusCode != HttpStatusCode.TooManyRequests || response.Headers.RetryAfter?.Delta is not { } time)
        {
            return null;
        }

        return time < LongestRetryAfter ? time : LongestRetryAfter;
    }

    /// <summary>
    /// Returns the version in an entity tag. The tag of a compressed document is weak, or has a suffix: <c>W/"7.1"</c>, <c>"7.1-gzip"</c>.
    /// </summary>
    private static string? VersionOf(string? tag)
    {
        var text = tag.AsSpan().Trim("W/\"");
        var suffix = text.IndexOf('-');
        if (suffix >= 0)
        {
            text = text[..suffix];
        }

        return text.IndexOf('.') > 0 && !text.ContainsAnyExceptInRange('.', '9') ? text.ToString() : null;
    }
}
