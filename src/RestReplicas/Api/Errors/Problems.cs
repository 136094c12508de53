using RestReplicas.Documents.Json;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Storage.History;

namespace RestReplicas.Api.Errors;

/// <summary>
/// All problems that clients can receive. <c>outcome</c> says whether the request had an effect. With 429, 503 and 507 it certainly had
/// none, so it can be repeated; with 500, 502 and 504, and with the 409 of a bulk change, it may have had one.
/// </summary>
public static partial class Problems
{
    /// <summary>The values of <c>outcome</c>: whether the request had an effect.</summary>
    public static class Outcomes
    {
        public const string None = "none";
        public const string Committed = "committed";
        public const string Unknown = "unknown";
    }

    public const string NoLeaderType = "no-leader";
    public const string WriteLostType = "write-lost";

    public const string HistoryGoneType = "history-gone";

    /// <summary>
    /// The detail if the client required that no document exists. Naming its version would invite clients to overwrite it.
    /// </summary>
    public const string AlreadyThere = "There is already a document with this id.";

    /// <summary>Returns the refusal of a change in the words for its condition.</summary>
    public static Problem For(Condition? condition, Problem refusal) =>
        condition is Condition.Absent && refusal.Current?.Version is not null ? refusal with { Detail = AlreadyThere } : refusal;

    /// <summary>The steps to follow the changes again. In another order, clients would miss documents written between them.</summary>
    private const string StartAgain =
        "First get the current position ('next' of GET /v1/_changes). "
        + "Then read all documents with it as minPosition, and continue with it as since.";

    /// <param name="parameter">The query parameter, path segment or header that caused the error.</param>
    public static Problem InvalidRequest(string parameter, string detail) =>
        new("invalid-request", 400, "The request is not valid.", detail) { Parameter = parameter };

    public static Problem InvalidRequest(int status, string detail) =>
        new("invalid-request", status, "The request is not valid.", detail);

    /// <summary>Returns the problem for a request that Kestrel refused. Nothing was done.</summary>
    public static Problem Of(BadHttpRequestException e) => e.StatusCode switch
    {
        StatusCodes.Status413PayloadTooLarge =>
            InvalidRequest(e.StatusCode, "The body is larger than this node accepts.") with { Type = "too-large" },
        StatusCodes.Status408RequestTimeout =>
            InvalidRequest(e.StatusCode, "The body arrived too slowly (Writes:MinBodyRate), or stalled."),
        StatusCodes.Status414UriTooLong =>
            InvalidRequest(e.StatusCode, "The URL is too long: method, URL and version have at most 8,192 bytes together."),
        StatusCodes.Status431RequestHeaderFieldsTooLarge =>
            InvalidRequest(e.StatusCode, "There are more than 64 headers, or more than 32,768 bytes of them."),
        StatusCodes.Status505HttpVersionNotsupported => InvalidRequest(e.StatusCode, "This port takes HTTP/1.1 and HTTP/1.0."),
        var status => InvalidRequest(status, $"The request is not valid HTTP: {e.Message}"),
    };

    /// <summary>Kestrel does not say what is wrong with the line, so this names the usual causes.</summary>
    public static Problem BrokenRequestLine() => InvalidRequest(
        StatusCodes.Status400BadRequest,
        "The first line of the request cannot be read. Spaces and letters such as ö must be percent-encoded (%C3%B6, %20). "
        + "curl does that with -G: curl -G URL --data-urlencode 'city=Malmö'.");

    /// <summary>Kestrel names a wrong header, but not one that it cannot read.</summary>
    public static Problem BrokenHeaders(BadHttpRequestException e) => InvalidRequest(
        StatusCodes.Status400BadRequest,
        $"The request is not valid HTTP: {e.Message.TrimEnd('.')}. If that names no particular header, one lacks a colon, or contains "
        + "an invalid character, such as a line end read from a key file.");

    public static Problem InvalidDocument(ValidationError error) =>
        new("invalid-document", 400, "The body is not a document.", error.Detail) { Offset = error.Offset, Path = error.Path };

    public static Problem InvalidBatch(ValidationError error) =>
        InvalidBatch(error.Detail, error.Path) with { Offset = error.Offset };

    public static Problem InvalidBatch(string detail, string path) =>
        new("invalid-batch", 400, "The body is not a batch.", detail) { Path = path };

    /// <summary>An error in a query in JSON. It has the type that the same error has in a URL.</summary>
    public static Problem InvalidQuery(ValidationError error) =>
        InvalidRequest(StatusCodes.Status400BadRequest, error.Detail) with { Offset = error.Offset, Path = error.Path };

    public static Problem InvalidPatch(ValidationError error) =>
        new("invalid-patch", 400, "The body is not a patch.", error.Detail) { Offset = error.Offset, Path = error.Path };

    public static Problem NotFound(string detail) => new("not-found", 404, "Not found.", detail);

    /// <param name="publicUrl">The URL at which this node always responds.</param>
    /// <param name="variable">An environment variable that adds an entry to the setting.</param>
    public static Problem ForeignHost(string host, string publicUrl, string variable) =>
        new(
            "foreign-host",
            403,
            "This node does not respond under that name.",
            $"Access:Hosts does not name '{host}'. Nothing happened. Use {publicUrl}, or add that name to the setting: "
            + $"set the environment variable {variable}={new HostString(host).Host} for every node.")
        {
            Parameter = "Host",
        };

    /// <param name="origin">The page's origin as the browser sent it; null if it sent none.</param>
    /// <param name="publicUrl">The URL of this node's own page.</param>
    /// <param name="variable">An environment variable that adds an entry to the setting.</param>
    public static Problem ForeignPage(string? origin, string publicUrl, string variable) =>
        new(
            "foreign-page",
            403,
            "Pages from elsewhere may not do this here.",
            WebOrigin.Parse(origin) is null
                ? "The request came from a page of another site or from a file, with an unknown origin. Nothing happened. "
                    + $"Use the page at {publicUrl}, or serve your page from an origin that Access:Origins names."
                : $"The request came from a page of {origin}, which Access:Origins does not name. Nothing happened. "
                    + $"Use the page at {publicUrl}, or set the environment variable {variable}={origin} for every node.")
        {
            Parameter = "Origin",
        };

    public static Problem MethodNotAllowed(string detail) =>
        new("method-not-allowed", 405, "This route does not take that method.", detail);

    public static Problem WriteLost(Position position) =>
        new(
            WriteLostType,
            409,
            "The write at that position is not in this history.",
            "The log has no committed write at that position. Either only one node acknowledged the write and the next leader never had "
            + "it, or the cluster was restored from an older state, or the position belongs to another cluster. "
            + "If the write is missing, repeat it. Then use the position from a new response.")
        {
            Position = position,
        };

    /// <summary>
    /// Like <see cref="WriteLost"/>, but for a position of the change feed. Such a position was committed, so a
    /// failover cannot be the cause.
    /// </summary>
    public static Problem NotInThisLog(Position position) =>
        new(
            WriteLostType,
            409,
            "That position is not in this history.",
            $"The cluster was restored from an older state, or the position belongs to another cluster. {StartAgain}")
        {
            Position = position,
        };

    /// <param name="oldest">The position after which all changes are still available.</param>
    public static Problem ChangesGone(Position oldest) =>
        new(
            HistoryGoneType,
            410,
            "The changes after that position are no longer held.",
            $"The oldest available position is {oldest}; Storage:LogWindowBytes sets how much of the log is kept. {StartAgain}")
        {
            Oldest = oldest,
        };

    /// <param name="first">The first restore point that is still stored; null if none is stored yet.</param>
    public static Problem RestorePointGone(RestorePoint? first) =>
        new(
            HistoryGoneType,
            410,
            "That point in time is no longer stored.",
            (first is null ? "The history has just begun again." : $"The history begins at {Rfc3339.Of(first.Time)}: .at={first.Before}.")
            + " The settings History:Keep and History:Bytes limit it.")
        {
            Oldest = first?.Before,
        };

    public static Problem NoRestorePoint(HistoryGap gap)
    {
        var (bound, previous, next) = gap;
        var later = next is null
            ? "No later state is stored yet."
            : $"The next one is {bound.Parameter}={next.Before}, with the writes up to {Rfc3339.Of(next.Time)}.";
        return new(
            "no-restore-point",
            422,
            "That state is not stored.",
            $"The state at {bound.Text} is from below cluster level {ClusterLevel.AllVersions}, where a busy cluster did not keep every "
            + $"version. The last stored state before it is {bound.Parameter}={previous.Before}, "
            + $"with the writes up to {Rfc3339.Of(previous.Time)}. "
            + $"It lacks the writes since then, also the good ones. {later}")
        {
            Parameter = bound.Parameter,
            Before = previous.Before,
            After = next?.Before,
        };
    }

    public static Problem NotAcceptable(string detail) =>
        new("not-acceptable", 406, "The response is not available in that form.", detail) { Parameter = "Accept" };

    /// <summary>An administrative request that would do harm, or is not possible now.</summary>
    public static Problem Refused(string why) => new("refused", 409, "That cannot be done now.", $"{why} Nothing was changed.");

    /// <param name="current">The document's version; null if there is no document.</param>
    public static Problem PreconditionFailed(Position? current) =>
        new(
            "precondition-failed",
            412,
            "The document is not as the condition requires.",
            current is null
                ? "There is no document, so no version to compare. PUT creates one, with If-None-Match: * or no condition."
                : $"The document has changed, and is at version {current}. "
                    + $"Read it again, apply your change to that version, and send If-Match: \"{current}\".")
        {
            Current = new(current),
        };

    /// <summary>
    /// A valid patch that does not fit the stored document (RFC 5789 §2.2). 409 means that the document differs from what
    /// the patch expects. 422 means that the result would not be a valid document.
    /// </summary>
    public static Problem PatchFailed(Position current, PatchError error)
    {
        var (type, status, title) = error.Kind is PatchErrorKind.NotAnObject or PatchErrorKind.TooLarge or PatchErrorKind.TooDeep
            ? ("patch-unprocessable", 422, "The patched document would not be valid.")
            : ("patch-conflict", 409, "The document does not match what the patch expects.");
        var why = PatchErrorText.Of(error);
        var (noun, another) = error.Operator is null ? ("patch", "a patch") : ("update", "an update");
        return new(
            type,
            status,
            title,
            $"{why} Nothing was changed. The {noun} was tried on version {current}: read that version, and send {another} that fits.")
        {
            Operation = error.Operation,
            Target = error.Target,
            Current = new(current),
        };
    }

    /// <summary>The patch was retried until the time was over, because the document changed each time before the write.</summary>
    public static Problem Contended(Position position) =>
        WaitedTooLong("Other writes changed the document before each attempt to apply the patch, so nothing was written.") with
        {
            Position = position,
        };

    public static Problem TooLarge(long limit) =>
        new("too-large", 413, "The body is too large.", $"A document has at most {limit} bytes here (Documents:MaxBytes).");

    public static Problem QueryTooLarge(long limit) =>
        TooLarge(limit) with { Detail = $"A query has at most {limit} bytes. Nothing happened." };

    public static Problem UnsupportedMediaType(string detail) =>
        new("unsupported-media-type", 415, "This media type is not accepted here.", detail);

    public static Problem UnsupportedCoding(string taken) =>
        UnsupportedMediaType($"This Content-Encoding is not supported. Send the body uncompressed, or in one of: {taken}.") with
        {
            Header = ("Accept-Encoding", taken),
        };

    public static Problem IdempotencyMismatch() =>
        new(
            "idempotency-mismatch",
            422,
            "That Idempotency-Key was used for another request.",
            "A key identifies one request: method, path, conditions and body. Nothing was changed; use a fresh key.");

    public static Problem NeedsIndex(string detail, QueryStop stop) =>
        NeedsIndex(detail) with { HasTimedOut = stop == QueryStop.Time };

    public static Problem NeedsIndex(string detail) => new("needs-index", 422, "The query could not be finished.", detail);

    public static Problem NumberedPageTooLarge(int fitting, int limit, long maxBytes) => NeedsIndex(
        $"Only {fitting} of the page's {limit} documents fit into {maxBytes} bytes (Storage:MaxPageBytes). Whole documents count, also "
        + "with 'fields'. Use a lower 'limit' for all pages, or leave out the offset, and follow 'next'.") with
    {
        Parameter = "limit",
    };

    public static Problem Overloaded() =>
        new("overloaded", 429, "Too many writes are waiting.", "Nothing was queued. Retry later.") { RetryAfter = 1 };

    public static Problem Busy(string why) =>
        new("overloaded", 429, "There are too many concurrent requests.", $"{why} Retry later.") { RetryAfter = 5 };

    public static Problem WaitedTooLong(string why) => Busy(why) with { HasTimedOut = true };

    public static Problem NoTurn() => WaitedTooLong(
        "The timeout expired while the request waited for other requests, so it had no effect. Send fewer, or raise timeout.");

    public static Problem NoLeader(string detail) =>
        new(NoLeaderType, 503, "No node is known to lead.", detail) { RetryAfter = 1 };

    public static Problem NoData() =>
        NoLeader("This node has no data yet, or none at the served level: it waits for its cluster. GET /cluster says why.");

    public static Problem DamagedState() =>
        new(
            "damaged-state",
            503,
            "This node's state is damaged.",
            "This node serves no reads until its state is replaced by a copy from another node. Ask another node, or retry later.")
        {
            RetryAfter = 1,
        };

    public static Problem NoQuorum(string detail) =>
        new("no-quorum", 503, "No majority of the voters responded in time.", detail) { RetryAfter = 1 };

    public static Problem NoCoding() =>
        NotAcceptable("The response can be uncompressed, or in br or gzip; Accept-Encoding refuses all of these. Allow one.") with
        {
            Parameter = "Accept-Encoding",
        };

    /// <param name="position">The position of the write; null if unknown.</param>
    public static Problem OutcomeUnknown(Position? position, string reason) =>
        new(
            "outcome-unknown",
            504,
            "It is not known whether the write happens.",
            position is null
                ? $"{reason} Read the document, or, if the request had an Idempotency-Key, repeat it with the same key."
                : $"{reason} Look the write up at /v1/_positions/{position}, or, if it had an Idempotency-Key, "
                    + "repeat it with the same key.")
        {
            Outcome = Outcomes.Unknown,
            Position = position,
        };

    /// <summary>
    /// Makes load balancers and forwarding nodes repeat a write: both do so after a 502. Clients treat it as an unknown outcome.
    /// </summary>
    public static Problem AskAgain() => OutcomeUnknown(null, "") with
    {
        Status = 502,
        Detail =
            "This attempt did nothing, but a load balancer's earlier attempt may have written. "
            + "Read the document, or repeat the request with the same Idempotency-Key.",
    };

    /// <summary>
    /// For a relay's key that is older than all stored ones, so that it is unknown whether the request was executed before.
    /// </summary>
    public static Problem KeyForgotten() => OutcomeUnknown(null, "") with
    {
        Detail =
            "The cluster no longer knows whether this request was done before, so it was not done now. "
            + "A load balancer or another node held it for too long, or the load balancer's clock is wrong. "
            + "Read the document before you repeat the request.",
    };

    public static Problem AcksIncomplete(Position position, int acks, int voters) =>
        new(
            "acks-incomplete",
            504,
            "It is committed, but not on every voter's disk yet.",
            $"{acks} of {voters} voters are known to have the write. That is a majority, so it is durable; do not repeat it. "
            + $"Its outcome is at /v1/_positions/{position}.")
        {
            Outcome = Outcomes.Committed,
            Position = position,
        };

    /// <summary>Its outcome is not <c>committed</c>, because clients would then take the whole change for done.</summary>
    /// <param name="progress">The counts and the cursor, as a JSON object.</param>
    public static Problem Unfinished(string detail, byte[] progress) =>
        new("unfinished", 504, "The change is not finished.", detail) { Outcome = Outcomes.Unknown, Progress = progress };

    /// <summary>A bulk change has come to its end, but has left out documents.</summary>
    /// <param name="result">The counts, as a JSON object.</param>
    public static Problem Incomplete(string detail, byte[] result) =>
        new("incomplete", 409, "The change has left out documents.", detail) { Outcome = Outcomes.Committed, Progress = result };

    public static Problem CursorExpired() =>
        new(
            "cursor-expired",
            410,
            "The change of that cursor cannot be continued.",
            "The cluster has no record of how far the change has come: its last step is more than 24 hours old, or the cluster was "
            + "restored from an older state. This request has changed nothing, and the earlier parts stay in effect. "
            + "Send a new request whose filter selects only the remaining documents, or undo the change by its Replica-Request.")
        {
            Parameter = "cursor",
        };

    public static Problem TooStale(string detail) =>
        new("too-stale", 504, "This node cannot show a state that is fresh enough.", detail);

    public static Problem StorageFull() =>
        new(
            "storage-full",
            507,
            "The disks are full.",
            "Too few voters have free disk space, so nothing was written. Reads and deletes still work. "
            + "Other writes work again once there is space.");

    /// <summary>An unhandled exception. It is logged, and not sent to the client.</summary>
    public static Problem InternalError(bool mayHaveWritten) =>
        new(
            "internal-error",
            500,
            "Something is wrong with this node.",
            mayHaveWritten
                ? "The node's log has the details. The write may have happened."
                : "The node's log has the details. Ask another node.")
        {
            Outcome = mayHaveWritten ? Outcomes.Unknown : Outcomes.None,
        };
}
