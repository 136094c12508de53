using RestReplicas.Api.Consistency;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.History;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Api.BulkChanges;

/// <summary>A request to delete, patch or restore the documents that match filters.</summary>
/// <param name="Progress">The bulk change, and what the latest attempt has done to it.</param>
/// <param name="QueryKey">The parts of the query that the cursor of the response belongs to.</param>
public sealed record BulkChangeRequest(
    BulkChangeWriter Writer, BulkChangeProgress Progress, ReadOnlyMemory<byte> QueryKey, WriteConditions Conditions)
    : WriteRequest(Conditions)
{
    private const string NothingUndone =
        "Nothing was left to undo. The request may be undone already, may have changed another collection, or may only have created "
        + "documents, which an undo does not delete. Filters test the documents as they were before the request, and erased versions "
        + "cannot be restored.";

    public override bool HasPatches => Progress.BulkChange.Operation.WritesDocuments;

    public override bool MayHaveWritten => Progress.Changed > 0;

    private bool HasUndoneNothing =>
        Progress is { Changed: 0, Next: null, Tally.IsEmpty: true, BulkChange.Query: { EndedBy: not null, After: null } };

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        Writer.Write(attempt, Progress, reserve);

    public override WriteResponse Answer(WriteResponse result)
    {
        var entries = Progress is { Began: { } first, Ended: { } last } ? new EntryRange(first, last) : null;
        var body = WriteResponse.Json(ToBody());
        return new(result.At, StatusCodes.Status200OK)
        {
            Body = body,
            Entries = entries,
            Request = Progress.Name,
            Replayed = result.Replayed,
        };
    }

    public BulkChangeBody ToBody()
    {
        var firstStep = Writer.NamesRequests ? Progress.Name?.First : null;
        var next = Progress.Next is { } position ? Cursor.After(position with { FirstStep = firstStep }, QueryKey.Span) : null;
        var tally = Progress.Tally;
        var unfit = tally.Skipped + tally.Invalid + tally.Conflicts;
        return Progress.BulkChange.Operation switch
        {
            BulkDelete => new BulkChangeBody { Deleted = Progress.Changed, Next = next },
            BulkPatch => new BulkChangeBody { Patched = Progress.Changed, Unfit = unfit, UnfitDocuments = ListUnfit(tally), Next = next },
            BulkRestore restore => new BulkChangeBody
            {
                Restored = Progress.Changed,
                Skipped = tally.Skipped,
                Changed = tally.Skipped,
                Conflicts = tally.Conflicts,
                Conflicting = tally.Conflicting,
                Invalid = tally.Invalid,
                Next = next,
                Hint = HasUndoneNothing ? NothingUndone : OfExpired(restore, tally),
            },
            var other => throw new InvalidOperationException($"no answer for {other.GetType().Name}"),
        };
    }

    private static string? OfExpired(BulkRestore restore, Tally tally) => restore.ExpiredAfterChange is { } id && tally.Skipped > 0
        ? $"Skipped documents such as '{id}' were changed again, and have expired since. If they were not meant to expire, "
            + $"undo a period: send .at={restore.At.Position?.ToString() ?? restore.At.Text}, the present time as .until, and a filter "
            + "for these documents. That also reverts those changes, so look at preview=true first."
        : null;

    private static List<UnfitDocument>? ListUnfit(Tally tally)
    {
        var all = tally.Unfit.Concat(tally.Conflicting.Select(conflict => new UnfitDocument(conflict.Id, ReasonOf(conflict))));
        return all.OrderBy(each => each.Id, StringComparer.Ordinal).Take(Tally.MaxExplained).ToList() is [_, ..] first ? first : null;
    }

    private static string ReasonOf(Conflict conflict) => conflict.Holder is { } holder
        ? $"The document '{holder}' has the same value in the unique index '{conflict.Index}'."
        : $"The document would have too many values for the unique index '{conflict.Index}'.";
}

/// <summary>The response to a change of all documents that match filters.</summary>
public sealed record BulkChangeBody
{
    /// <summary>The number of documents that were deleted; only for a deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Deleted { get; init; }

    /// <summary>The number of documents that were changed; only for a patch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Patched { get; init; }

    /// <summary>
    /// The number of documents that were not changed because the patch does not fit them, or its result would break a rule.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Unfit { get; init; }

    /// <summary>The first ten of the unfit documents. The response to a repeated request may name fewer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<UnfitDocument>? UnfitDocuments { get; init; }

    /// <summary>The number of documents that were restored; only for a restore.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Restored { get; init; }

    /// <summary>
    /// The number of documents that were not restored: they exist with other content, their expiry time has passed, or they have expired
    /// after a later change.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Skipped { get; init; }

    /// <summary>The former name of <c>skipped</c>, with the same number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Changed { get; init; }

    /// <summary>The number of documents that were not restored because they would break a unique index.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Conflicts { get; init; }

    /// <summary>The first 100 of the conflicting documents.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Conflict>? Conflicting { get; init; }

    /// <summary>The number of restored documents that do not fit the present schema.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Invalid { get; init; }

    /// <summary>
    /// Null if all are done. Otherwise the timeout or the limit was reached: send the same request with this <c>cursor</c>.
    /// </summary>
    public string? Next { get; init; }

    /// <summary>A possible mistake in the request, such as a misspelt field in a filter that matches nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }
}
