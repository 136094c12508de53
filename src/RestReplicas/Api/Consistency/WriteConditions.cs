using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Consistency;

/// <summary>The query parameters and headers of a write request.</summary>
/// <param name="Acks">
/// When the response is sent ("The life of a write" in PROTOCOL.md), at the latest after <paramref name="Timeout"/>.
/// </param>
/// <param name="Key">The Idempotency-Key; null if there is none.</param>
/// <param name="Expiry">When the written document expires; null if the client does not say.</param>
public readonly record struct WriteConditions(
    Acks Acks,
    TimeSpan Timeout,
    Condition? Condition = null,
    IdempotencyKey? Key = null,
    ReturnPreference Return = ReturnPreference.Unstated,
    Expiry? Expiry = null)
{
    /// <summary>Whether the response contains the document.</summary>
    public bool WantsDocument => Return == ReturnPreference.Representation;

    /// <summary>Reads the parameters that all writes take. Errors are recorded in <paramref name="query"/>.</summary>
    public static WriteConditions Read(QueryStringReader query, WriteOptions options) => new(
        query.OneOf("acks", "leader", "majority", "all") switch { "leader" => Acks.Leader, "all" => Acks.All, _ => Acks.Majority },
        query.Timeout(options.LongestTimeLimit) ?? options.TimeLimit);

    /// <summary>Reads a write's parameters and headers. With an idempotency key, that includes hashing the body.</summary>
    /// <param name="path">The decoded path, so that another spelling of the URL is the same request.</param>
    /// <param name="storesOne">Whether the request stores one document, which can expire.</param>
    public static ValueTask<(Problem? Fault, WriteConditions Conditions)> Read(
        HttpRequest request, string path, ReadOnlyMemory<byte> body, WriteOptions options, RequestWork work, bool storesOne = true)
    {
        var hashed = request.Headers.ContainsKey(IdempotencyKeyHeader.Name) ? body.Length : 0;
        return work.Run(request.HttpContext, hashed, () => (Read(request, path, body, options, out var conditions, storesOne), conditions));
    }

    /// <summary>Reads the parameters and headers of a write, and returns the error in them, or null.</summary>
    /// <param name="path">The decoded path, so that another spelling of the URL is the same request.</param>
    public static Problem? Read(
        HttpRequest request,
        string path,
        ReadOnlyMemory<byte> body,
        WriteOptions options,
        out WriteConditions conditions,
        bool storesOne = false)
    {
        var query = new QueryStringReader(request);
        conditions = Read(query, options);
        Expiry? expiry = storesOne ? ReadExpiry(query) : null;
        Condition? condition = null;
        IdempotencyKey? key = null;
        var fault = query.Finish()
            ?? EntityTags.ReadCondition(request, out condition)
            ?? IdempotencyKeyHeader.Read(request, path, body, out key);
        if (conditions.Acks == Acks.Leader && (condition is not null || key is not null))
        {
            fault ??= Problems.InvalidRequest(
                "acks", "acks=leader responds before the outcome is known, so it cannot be used with a condition or an Idempotency-Key.");
        }

        conditions = conditions with { Condition = condition, Key = key, Return = PreferHeader.Read(request), Expiry = expiry };
        return fault;
    }

    public static Expiry? ReadExpiry(QueryStringReader query, string name = ExpiryText.Name)
    {
        if (query.Text(name) is not { } text)
        {
            return null;
        }

        if (ExpiryText.Read(name, text, out var expiry) is { } fault)
        {
            query.Refuse(name, fault);
        }

        return expiry;
    }
}
