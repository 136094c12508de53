using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Replication;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Retries;

/// <summary>
/// Handles GET <c>/v1/_positions/{position}</c>: reports a write's outcome to clients that got no response, or got one before the commit.
/// </summary>
public sealed class PositionHandler(
    INodeView node, ReadCoordinator coordinator, DocumentReader reader, ReadOptions options)
{
    public async Task<IResult> Get(string position, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var requirements = ReadRequirements.Read(context.Request, query, options);
        if (!Position.TryParse(position, out var at) || at == Position.Zero)
        {
            query.Refuse("position", "A position has the form term.index, such as 7.48213.");
        }

        if (query.Finish() is { } problem)
        {
            return problem;
        }

        return await coordinator.Serve(
            context,
            requirements,
            () =>
            {
                var leads = node.Status.Leads;
                var (applied, state) = reader.ReadState(at);
                var withIds = ApiKey.Of(context) is not { IncludesAll: false } && !IsEmptying(at, state);
                IResult answer = TypedResults.Ok(Body(at, state, withIds));

                // Only a leader knows that a position was never assigned.
                return (applied, state is PositionState.Unknown && !leads ? new FallbackResponse(answer) : answer);
            },
            inSession: false); // a pending write must be reported as pending, not waited for
    }

    /// <summary>The outcome of an emptying looks like that of a deletion, with the number of documents in place of the id.</summary>
    private bool IsEmptying(Position at, PositionState state) =>
        state is PositionState.Committed(Outcome.Done { Results: [ChangeResult.Deleted] }) && reader.IsEmptying(at);

    /// <param name="withIds">
    /// Whether to return ids. False for a key that is limited to some collections: the write may be in another one.
    /// </param>
    private static PositionBody Body(Position at, PositionState state, bool withIds) => state switch
    {
        PositionState.Committed(null) => new(at.ToString(), "committed", null),
        PositionState.Committed({ } outcome) =>
            new(at.ToString(), "committed", Body(WriteResponse.Of(at, WithoutProgress(outcome)), withIds)),
        PositionState.Forgotten => new(at.ToString(), "committed", null, OutcomeKept: false),
        PositionState.Pending => new(at.ToString(), "pending", null),
        PositionState.Lost => new(at.ToString(), "lost", null),
        _ => new(at.ToString(), "unknown", null),
    };

    /// <summary>Below level 9, a bulk change stores its progress as the last id of an outcome. No document's id begins like it.</summary>
    private static Outcome WithoutProgress(Outcome outcome) => outcome switch
    {
        Outcome.Done { Ids: [.., ['\u007f', ..]] } done => new Outcome.Done([.. done.Results.SkipLast(1)], [.. done.Ids.SkipLast(1)]),
        Outcome.Replayed replay => replay with { First = WithoutProgress(replay.First) },
        _ => outcome,
    };

    private static OutcomeBody Body(WriteResponse result, bool withIds) => new(
        result.Status,
        withIds ? result.Id : null,
        result.Problem is null && result.Status != StatusCodes.Status204NoContent ? result.At.ToString() : null,
        result.Problem?.Type,
        result.Problem?.Current?.Version?.ToString(),
        result.Change,
        withIds && result.Done is { Results.Count: > 1 } batch
            ? [.. batch.Results.Zip(batch.Ids, (result, id) => new OutcomeResult(WriteResponse.StatusOf(result), id))]
            : null);
}

/// <param name="Position">The requested position.</param>
/// <param name="State"><c>committed</c>, <c>pending</c>, <c>lost</c> or <c>unknown</c> (not known here, nor to a leader).</param>
/// <param name="Outcome">
/// The outcome of a committed write; null for the cluster's own entries, and if the outcome is no longer kept.
/// </param>
/// <param name="OutcomeKept">False if the write was committed so long ago that this node no longer knows its outcome.</param>
public sealed record PositionBody(string Position, string State, OutcomeBody? Outcome, bool OutcomeKept = true);

/// <summary>The response that the write's client received, or would have received.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Id">The document's id; null if nothing was changed.</param>
/// <param name="Version">The document's new version; null if it was deleted.</param>
/// <param name="Type">The problem's type, if the write was refused.</param>
/// <param name="Current">With <c>precondition-failed</c>: the version that the document had.</param>
/// <param name="Operation">The index of the refused operation; null if the write was applied, or was refused for another reason.</param>
/// <param name="Results">
/// The result of each operation of a batch, in their order; null for other writes, and if the batch was not applied.
/// </param>
public sealed record OutcomeBody(
    int Status, string? Id, string? Version, string? Type, string? Current, int? Operation, IReadOnlyList<OutcomeResult>? Results);

/// <param name="Status">The status that the operation would have had as a single request.</param>
/// <param name="Id">The document's id.</param>
public sealed record OutcomeResult(int Status, string Id);
