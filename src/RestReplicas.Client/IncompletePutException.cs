namespace RestReplicas.Client;

/// <summary>
/// <c>PutManyAsync</c> has failed before the end of its sequence. <see cref="Exception.InnerException"/> is the cause.
/// </summary>
public sealed class IncompletePutException : ReplicaStoreException
{
    internal IncompletePutException(long stored, string? id, Exception cause)
        : base(Describe(stored, id, cause), OutcomeOf(stored, cause), cause)
    {
        var refusal = cause as ReplicaStoreException;
        Stored = stored;
        Id = id;
        StatusCode = refusal?.StatusCode;
        Problem = refusal?.Problem;
        Details = refusal?.Details;
    }

    /// <summary>
    /// The number of documents at the beginning of the sequence that are stored. With the outcome <see cref="WriteOutcome.Unknown"/>, up to
    /// 1,000 more may be. To continue, skip so many.
    /// </summary>
    public long Stored { get; }

    /// <summary>The id of the document that was refused; null if the failure is not about one.</summary>
    public string? Id { get; }

    private static string Describe(long stored, string? id, Exception cause) =>
        $"The first {stored} documents are stored. " + (id is null
            ? $"To continue, skip them. {cause.Message}"
            : $"To continue, skip them, and correct or leave out '{id}', which was refused: {cause.Message}");

    private static WriteOutcome OutcomeOf(long stored, Exception cause) => cause switch
    {
        ReplicaStoreException { Outcome: WriteOutcome.Unknown } => WriteOutcome.Unknown,
        _ => stored > 0 ? WriteOutcome.Applied : WriteOutcome.NotApplied,
    };
}
