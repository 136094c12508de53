using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.LeaderRouting;

namespace RestReplicas.Api.OpenApi;

/// <summary>OpenAPI documentation that several routes share: parameters, headers, and the problems of reads and writes.</summary>
internal static class SharedDocs
{
    public const string PositionPattern = @"^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$";

    /// <summary>The scopes of a write by a filter. Its result tells what the documents contain.</summary>
    public const string ReadAndWrite = "read and write";

    public static readonly Position Sample = new(new(7), 48213);

    public static readonly ParameterDocs Collection = new(
        "collection", "path", "A letter, then letters, digits, `_` or `-`; at most 64.", "books")
    {
        Pattern = "^[A-Za-z][A-Za-z0-9_-]{0,63}$",
        Length = (1, NameRules.MaxCollectionLength),
    };

    public static readonly ParameterDocs Id = new(
        "id",
        "path",
        "1 to 128 letters, digits, `-`, `.`, `_`, `~`, `@`, `:`, `|`, `+`, `=` or apostrophes; "
        + "not `.` or `..`, and not `_` with nothing but lower-case letters after it.",
        "edda")
    {
        Pattern = @"^(?!(\.\.?|_[a-z]*)$)[A-Za-z0-9._~@:|+=\x27-]{1,128}$",
        Length = (1, NameRules.MaxIdLength),
    };

    public static readonly ParameterDocs AcceptEncoding = new(
        "Accept-Encoding",
        "header",
        "The accepted encodings: br, gzip or identity. Small responses are not compressed if identity is accepted.",
        "br, gzip");

    public static readonly HeaderDocs ContentEncodingHeader = new(
        "Content-Encoding", "The compression, if Accept-Encoding allows one and the body is large enough.", "br");
    public static readonly HeaderDocs Vary = new(
        "Vary", "The response depends on Accept-Encoding, if it is large enough to be compressed.", "Accept-Encoding");

    public static readonly ParameterDocs[] ReadParameters =
    [
        new(
            "consistency",
            "query",
            "local: any node responds from its own data. This is the default, unless the nodes have Reads:Current. "
            + "leader: only the leader responds. "
            + "linearizable: any node responds, once the leader has confirmed that the node is up to date.",
            "local",
            "local",
            "leader",
            "linearizable"),
        new(
            "maxStaleness",
            "query",
            "The maximum staleness in milliseconds. A node that is behind first asks the leader, and redirects if it gets no reply.",
            "500")
        {
            Range = _ => (0, (long)ReadRequirements.LargestStaleness.TotalMilliseconds),
        },
        new("minPosition", "query", "The state must include this position. Send a write's Replica-Position to read that write.", "7.48213")
        {
            Pattern = PositionPattern,
        },
        new("timeout", "query", "The time limit in milliseconds.", "5000")
        {
            Range = limits => (1, (long)limits.Reads.LongestTimeLimit.TotalMilliseconds),
        },
        new(
            "Cache-Control",
            "header",
            "max-age=N sets maxStaleness in seconds. With only-if-cached, the response is 504 instead of a redirect.",
            "max-age=1"),
    ];

    public static readonly ParameterDocs PreferPartial = new(
        "Prefer", "header", "With partial, a request that cannot finish returns a part and 'next', instead of an error.", "partial");

    public static readonly ParameterDocs IfMatch = new(
        "If-Match", "header", "The ETag that the document must have, or `*` for any.", "\"7.48213\"");

    public static readonly ParameterDocs[] WriteParameters =
    [
        new(
            "acks",
            "query",
            "Who must have the write on disk before the response: a majority (the default), all voters, or only the leader. "
            + "With leader, the response is 202, and the write may be lost.",
            "majority",
            "leader",
            "majority",
            "all")
        {
            Default = "majority",
        },
        new("timeout", "query", "The time limit in milliseconds, before a 504 (outcome unknown).", "5000")
        {
            Range = limits => (1, (long)limits.Writes.LongestTimeLimit.TotalMilliseconds),
        },
        new(IdempotencyKeyHeader.Name,
        "header",
        "Makes retries safe while the key is remembered: they return the first outcome. "
        + "1 to 255 visible ASCII characters, optionally in quotes.",
            "8e03978e-40d5-43dd-bc93-6894a57f9324")
        {
            Pattern = "^(\"[!#-~]{1,255}\"|[!#-~][!-~]{0,254})$",
            Length = (1, 257),
        },
        new("Prefer", "header", "Whether the response contains the document.", "return=representation"),
    ];

    public static readonly ParameterDocs Actor = new(
        ActorHeader.Name,
        "header",
        $"The user for whom the program writes, percent-encoded, at most {ActorHeader.MaxBytes} bytes. "
        + "It is stored in `updatedBy` after the name of the key.",
        "ann");

    public static readonly ParameterDocs CommittedAcks =
        WriteParameters[0] with
        {
            Description = "Who must have the write on disk before the response: a majority (the default) or all voters.",
            Values = ["majority", "all"],
        };

    public static readonly ParameterDocs Expires = new(
        ExpiryText.Name,
        "query",
        "When the document expires: after a duration (90s, 15m, 12h, 30d), or at a time (2099-12-31T12:00:00Z). "
        + "A later PUT without it removes the expiry; a PATCH keeps it, unless this is never.",
        "12h");

    public static readonly HeaderDocs[] ExpiresHeaders =
    [
        new(
            ReplicaHeaders.Expires,
            "When the document expires, like `expiresAt` in lists; `never` if it does not.",
            "2099-12-31T12:00:00.000Z"),
        new(
            "Expires",
            "Replica-Expires in whole seconds; missing if never. A proxy may change it, so do not copy it into a write.",
            "Thu, 31 Dec 2026 12:00:00 GMT"),
    ];

    public static readonly ParameterDocs BodyCoding = new(
        "Content-Encoding",
        "header",
        "The compression of the body, if any. The body is decompressed before it is stored.",
        "gzip",
        "gzip",
        "br",
        "identity");

    public static readonly HeaderDocs ETag = new("ETag", "The version that was written, in quotes.", "\"7.48213\"");
    public static readonly HeaderDocs Location = new("Location", "The path of the created resource.", "/v1/books/edda");
    private static readonly HeaderDocs OutcomeLocation = new(
        "Location", "The path that reports the write's outcome.", "/v1/_positions/7.48213");
    public static readonly HeaderDocs Preference = new(
        "Preference-Applied",
        "The preference that was applied. With representation, the body is the document; in a batch, each result has its document.",
        "return=representation");

    public static readonly ResponseDocs Redirect = RedirectTo("/v1/books/edda");

    public static readonly Problem[] ReadProblems =
    [
        Problems.InvalidRequest("consistency", "'consistency' is one of: local, leader, linearizable."),
        Problems.WriteLost(Sample),
        Problems.NoLeader("No leader was found in time. Retry later, or read with consistency=local."),
        Problems.DamagedState(),
        Problems.NoQuorum("No majority confirmed in time that the leader still leads. Retry later."),
        Problems.TooStale(
            "This node has applied 7.48100 and is fresh within 2100 ms. Retry later, allow more staleness or time, or ask another node."),
    ];

    public static readonly ParameterDocs At = new(
        ".at",
        "query",
        "Reads the history: the state before a time (UTC, or with an offset), or before a position, as in a Replica-At header. "
        + "A document's version is a position too, so it selects the state before that version was written.",
        "2026-12-22T18:27");

    public static readonly HeaderDocs UntilHeader = new(
        ReplicaHeaders.Until,
        "The position after the change. "
        + "`_restore` with Replica-At as `.at` and this as `.until` undoes the changes of all clients in that period.",
        "7.48214");

    public static readonly HeaderDocs RequestHeader = new(
        ReplicaHeaders.Request, "The name of the change. `_restore` with this as `.request` undoes it, and nothing else.", "s7.48213");

    public static readonly HeaderDocs UpdatedByHeader = new(
        ReplicaHeaders.UpdatedBy, "Who wrote the version, like `updatedBy` in lists, percent-encoded; missing if unknown.", "shop/ann");

    public static readonly HeaderDocs AtHeader = new(
        ReplicaHeaders.At,
        "With .at, the point in time that was read. After a change of many documents, the point in time before it. "
        + "Send it as .at to read that state on any node.",
        "7.48213");

    public static readonly Problem[] HistoryProblems = [Problems.RestorePointGone(new(new(new(7), 41000), 1_795_000_000_000))];

    public static readonly Problem NoRestorePoint = Problems.NoRestorePoint(
        new(PointInTime.Parse($"{Sample}")!, new(new(new(7), 48100), 1_795_000_000_000), new(new(new(7), 48400), 1_795_000_010_000)));

    public static readonly Problem[] WriteProblems =
    [
        Problems.InvalidRequest("acks", "'acks' is one of: leader, majority, all."),
        Problems.PreconditionFailed(new(new(7), 48100)),
        Problems.IdempotencyMismatch(),
        Problems.Overloaded(),
        Problems.NoLeader("No leader was found in time, so nothing was written. Retry later."),
        Problems.AskAgain(),
        Problems.OutcomeUnknown(Sample, "The timeout expired before a majority had the write."),
        Problems.AcksIncomplete(Sample, 2, 3),
    ];

    /// <summary>The problems of writes without conditions.</summary>
    public static readonly Problem[] UnconditionalProblems =
    [
        .. WriteProblems.Where(p => p.Status != StatusCodes.Status412PreconditionFailed),
    ];

    public static readonly Problem[] BodyProblems =
    [
        Problems.InvalidDocument(
            new("The object has this key twice. Send it once: parsers disagree about which value counts.", 17, "/lines/0/price")),
        Problems.TooLarge(1024 * 1024),
        Problems.StorageFull(),
        Problems.UnsupportedCoding(ContentEncodings.Taken),
        Problems.UnsupportedMediaType($"Send the document with Content-Type: {RequestBodyReader.MediaType}."),
    ];

    /// <summary>The problems of a query in the body.</summary>
    public static readonly Problem[] QueryProblems =
    [
        Problems.QueryTooLarge(QueryBody.MaxBytes),
        Problems.UnsupportedCoding(ContentEncodings.Taken),
        Problems.UnsupportedMediaType($"Send it with Content-Type: {RequestBodyReader.MediaType}."),
    ];

    /// <summary>The problems of writes of documents that break a rule of their collection.</summary>
    public static readonly Problem[] ConstraintProblems =
    [
        Problems.NotUnique("isbn", "edda"),
        Problems.TooManyValues("tags"),
        Problems.SchemaViolation([new("#/pages", "The value must be at least 1.")]),
    ];

    public static readonly Problem Missing = Problems.NotFound("The collection has no document with that id.");

    /// <summary>Describes a body that is a query in JSON.</summary>
    public static BodyDocs Query(Type schema, string example) => new(
        RequestBodyReader.MediaType,
        "The query, in at most 1 MiB. `where` is a filter in MongoDB's language, with the operators "
        + "`$eq $ne $gt $gte $lt $lte $in $nin $and $or $nor $not $exists $type $all $elemMatch $size $regex`, "
        + "and `$like $prefix $ieq` for text that a user has typed. A field that is null counts as absent.",
        example,
        schema);

    public static ResponseDocs Written(int status, string description, string example, params HeaderDocs[] headers) =>
        new(status, description, example, typeof(WrittenBody), headers);

    public static ResponseDocs Accepted(string example, params HeaderDocs[] headers) =>
        Written(
            202,
            "acks=leader: the write was accepted, but is not committed yet. Location reports its outcome.",
            example,
            [OutcomeLocation, .. headers]);

    public static ResponseDocs RedirectTo(string target) => new(
        307,
        "Only the leader can respond: repeat the request at Location. Nothing happened on this node.",
        null,
        null,
        new HeaderDocs("Location", "The same request at the leader's public URL.", $"http://127.0.0.1:8082{target}"))
    {
        Text = ("text/plain", LeaderRedirect.Explain($"http://127.0.0.1:8082{target}")),
    };
}
