using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Documents;
using RestReplicas.Documents.Erasures;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Erasures;

/// <summary>An erasure by a filter, or its preview, which the leader runs, too.</summary>
internal sealed record ErasureRequest(ErasureWriter Writer, Erasure Erasure, ErasureParameters Parameters, WriteConditions Conditions)
    : WriteRequest(Conditions)
{
    /// <summary>Whether the client has not asked for parts, so that the request fails unless all nodes were searched to the end.</summary>
    public bool MustFinish { get; init; }

    public bool HasKeyOfCaller { get; init; }

    private string HowToContinue => BulkChangeProblems.HowToContinue(byKey: HasKeyOfCaller && Erasure.Mark is not null);

    /// <summary>An erasure holds stored versions in memory, as a patch does.</summary>
    public override bool HasPatches => true;

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        Writer.Write(attempt, Erasure);

    public override WriteResponse Answer(WriteResponse result)
    {
        var response = new WriteResponse(result.At, StatusCodes.Status200OK) { Body = WriteResponse.Json(ToBody(ofFilter: null)) };
        return MustFinish && FindWhatRemains() is { } problem ? response.FailWith(problem) : response;
    }

    /// <summary>A step is safe to repeat, so the cursor holds whatever has become of it.</summary>
    public override IResult TimeOut(Problem problem) => Unfinished($"The timeout expired during a step. {HowToContinue}");

    /// <param name="why">A sentence, with the way to continue.</param>
    internal static Problem Unfinished(string why, ErasureBody body) => Problems.Unfinished(
        $"The request has erased the history of {body.Erased} documents, but more may match. {why}",
        WriteResponse.Json(new { body.Erased, CurrentMatches = body.Current, body.Unsearched, body.Next })); // 'current' is a version

    /// <param name="ofFilter">A hint at a mistake in the filter; null if there is none.</param>
    public ErasureBody ToBody(string? ofFilter)
    {
        var hint = string.Join(' ', Advise().Append(ofFilter).OfType<string>());
        var cursor = new ErasureCursor(Erasure.Place, Erasure.Mark);
        return new ErasureBody(
            Erasure.Erased,
            Erasure.Current,
            Unsearched: [.. Erasure.Unsearched],
            Next: Erasure.IsComplete ? null : cursor.Write(Parameters.QueryKey))
        {
            Ids = Erasure.IsPreview ? [.. Erasure.Ids] : null,
            Hint = hint is "" ? null : hint,
        };
    }

    private string AdviseOnUnsearched() =>
        $"Versions may remain on {string.Join(", ", Erasure.Unsearched)}, which could not be searched. "
        + "When all nodes are up to date, repeat the request without a cursor. A busy node needs a longer timeout.";

    private Problem Unfinished(string why) => Unfinished(why, ToBody(ofFilter: null));

    /// <summary>Returns null if the answer is whole. That of a preview is a full page.</summary>
    private Problem? FindWhatRemains() => Erasure switch
    {
        { IsPreview: true, IsComplete: false, IsFull: false } =>
            Problems.NeedsIndex($"{StopHints.Of("The preview was not finished", QueryStop.Time)} {StopHints.InParts}", QueryStop.Time),
        { IsPreview: false, IsComplete: false, IsFull: true } => Unfinished($"One request erases no more. {HowToContinue}"),
        { IsPreview: false, IsComplete: false } => Unfinished($"{BulkChangeProblems.OutOfTime} {HowToContinue}"),
        { IsPreview: false, Unsearched.Count: > 0 } => Unfinished(AdviseOnUnsearched()),
        { Unsearched.Count: > 0 } =>
            Unfinished(why: "") with
            {
                Title = "The preview is not finished.",
                Detail = $"{string.Join(", ", Erasure.Unsearched)} could not be searched. Repeat the request when all nodes are up to "
                    + "date. For a preview of the other nodes, send the header Prefer: partial.",
                Outcome = Problems.Outcomes.None,
            },
        _ => null,
    };

    private IEnumerable<string> Advise()
    {
        if (Erasure is { IsPreview: true, Ids.Count: > 0 })
        {
            yield return "All earlier versions of these documents would be erased, also those that do not match. That cannot be undone.";
        }

        if (Erasure is { IsComplete: true, HasMatched: false })
        {
            yield return "No version matches. Unless they were erased before, check the spelling of the filter's fields and values.";
        }

        if (Erasure is { IsPreview: true, Current: > 0 })
        {
            yield return "Some current documents match, and stay. Delete or change them, and erase afterwards.";
        }

        if (Erasure.Unsearched.Count > 0)
        {
            yield return AdviseOnUnsearched();
        }
    }
}

/// <summary>The response to an erasure by a filter.</summary>
/// <param name="Erased">The number of documents whose earlier versions were erased; 0 in a preview.</param>
/// <param name="Current">The number of documents whose current version matches. That version stays.</param>
/// <param name="Unsearched">In a part: the nodes that could not be searched, also in the requests before the cursor.</param>
/// <param name="Next">Null at the end of the search. Otherwise, send the same request with this <c>cursor</c>.</param>
public sealed record ErasureBody(int Erased, int Current, IReadOnlyList<string> Unsearched, string? Next)
{
    /// <summary>In a preview, the documents whose earlier versions would be erased. A later page may repeat an id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Ids { get; init; }

    /// <summary>In a preview or a part, the steps that remain. If nothing matches, a possible mistake in the filter.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }
}
