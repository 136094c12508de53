namespace RestReplicas.Client;

/// <summary>Whether a failed write was applied.</summary>
public enum WriteOutcome
{
    /// <summary>It was not applied, and will not be.</summary>
    NotApplied,

    /// <summary>It may have been applied, or may still be.</summary>
    Unknown,

    /// <summary>
    /// It was applied, but has not achieved all that was asked, as with an <see cref="IncompletePatchException"/>. With a new idempotency
    /// key, it would be applied again.
    /// </summary>
    Applied,
}

/// <summary>A place where a document does not fit its schema, or where a schema is wrong.</summary>
/// <param name="Path">The place, as a JSON Pointer in a URI fragment: <c>#/nights/0</c>.</param>
/// <param name="Detail">The description of the error.</param>
public sealed record SchemaViolation(string Path, string Detail);

/// <summary>
/// The cluster refused a request, or did not answer in time. <see cref="Outcome"/> says whether a write was applied.
/// </summary>
public class ReplicaStoreException : Exception
{
    internal ReplicaStoreException(string message, WriteOutcome outcome, Exception? inner = null)
        : base(message, inner) => Outcome = outcome;

    /// <summary>Whether the write was applied. For reads, it is always <see cref="WriteOutcome.NotApplied"/>.</summary>
    public WriteOutcome Outcome { get; }

    /// <summary>
    /// The status of the answer, such as <see cref="HttpStatusCode.PreconditionFailed"/>; null if there was none in time.
    /// </summary>
    public HttpStatusCode? StatusCode { get; internal init; }

    /// <summary>
    /// The problem's type, as listed in the API guide: <c>precondition-failed</c>. If there was no final answer in time, it is the last
    /// problem that any node has reported, such as <c>no-leader</c>.
    /// </summary>
    public string? Problem { get; internal init; }

    /// <summary>With <see cref="HttpStatusCode.PreconditionFailed"/>, the version that was found; null if there is no document.</summary>
    public string? CurrentVersion { get; internal init; }

    /// <summary>The index of the refused operation in a batch or a JSON Patch; null for other errors.</summary>
    public int? Operation { get; internal init; }

    /// <summary>
    /// The write's key. To find out whether the write was applied, repeat the call with this <c>idempotencyKey</c>: it is applied only
    /// once.
    /// </summary>
    public string? IdempotencyKey { get; internal init; }

    /// <summary>
    /// For a bulk change or a restore that may have changed documents, the name for <see cref="ReplicaCollection{T}.UndoAsync"/>. Null if
    /// no node has sent one.
    /// </summary>
    public string? Request { get; internal init; }

    /// <summary>The write's position in the log, if it is known: <c>GET /v1/_positions/{position}</c> says what became of it.</summary>
    public string? Position { get; internal init; }

    /// <summary>With <c>not-unique</c> or <c>too-many-values</c>, the name of the unique index.</summary>
    public string? Index => Details?.Index;

    /// <summary>With <c>not-unique</c>, the id of the document that has the value; null if the API key may not read it.</summary>
    public string? Holder => Details?.Holder;

    /// <summary>With <c>not-unique</c> for a new index, the ids of stored documents that break it; otherwise empty.</summary>
    public IReadOnlyList<string> Ids => Details?.Ids ?? [];

    /// <summary>With <c>schema-violation</c> or <c>invalid-schema</c>, up to ten places that are wrong; otherwise empty.</summary>
    public IReadOnlyList<SchemaViolation> Errors =>
        [.. (Details?.Errors ?? []).Select(error => new SchemaViolation(error.Pointer ?? "#", error.Detail ?? ""))];

    /// <summary>The name of the lease whose loss made a batch fail; null for other errors.</summary>
    public string? Lease { get; internal init; }

    /// <summary>The body of the refusal; null if there was none.</summary>
    internal Json.Problem? Details { get; init; }

    /// <summary>Returns the same refusal in the program's terms.</summary>
    internal ReplicaStoreException With(string message, int? operation) => new(message, Outcome, this)
    {
        StatusCode = StatusCode,
        Problem = Problem,
        Details = Details,
        CurrentVersion = CurrentVersion,
        Operation = operation,
        Position = Position,
        IdempotencyKey = IdempotencyKey,
    };
}
