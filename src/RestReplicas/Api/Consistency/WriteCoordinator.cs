using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Api.Limits;
using RestReplicas.Documents;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Consistency;

/// <summary>Executes a write on this node, or routes it to the leader.</summary>
public sealed class WriteCoordinator(
    INodeView node, DocumentWriter writer, Admission admission, RepeatedWrites repeated, LeaderRouter router)
{
    public async Task<IResult> Execute(HttpContext context, WriteRequest write)
    {
        if (ActorHeader.Read(context.Request, out var actor) is { } invalid)
        {
            return invalid;
        }

        var caller = ApiKey.CallerOf(context) with { Actor = actor, Client = admission.ClientOf(context) };
        var attempts = new Attempts(RequestDeadline.Of(context, write.Conditions.Timeout));
        while (true)
        {
            var status = node.Status;
            if (await Propose(context, write, caller, attempts) is { } answer)
            {
                return answer;
            }

            attempts.MayHaveWritten |= write.MayHaveWritten;
            if (await router.Ask(context, attempts, status) is { } elsewhere)
            {
                return elsewhere;
            }

            if (attempts.MadeKey)
            {
                // Use the key that this node made for forwarding, or the write could be done twice.
                write = write with { Conditions = write.Conditions with { Key = IdempotencyKeyHeader.Identify(context.Request) } };
            }
        }
    }

    /// <summary>Proposes the write on this node. Returns null if another node should be asked, because this one does not lead.</summary>
    private async Task<IResult?> Propose(HttpContext context, WriteRequest write, Caller caller, Attempts attempts)
    {
        var isFirst = repeated.Begin(write.Conditions.Key);
        IResult? answer = null;
        try
        {
            if (Admit(context, write) is { } full)
            {
                answer = full;
            }
            else
            {
                var conditions = write.Conditions;
                var attempt = new WriteAttempt(caller, conditions.Key, conditions.Acks, attempts.Deadline) { Kind = write.Kind };
                var result = await write.Propose(writer, attempt, bytes => admission.Hold(context, Resource.BodyBytes, bytes) is null);
                var isForNextLeader = result is WriteResult.NotLeader or WriteResult.Lost && !attempts.AreOver;
                answer = isForNextLeader ? null : AnswerTo(write, context, result, attempts);
            }
        }
        finally
        {
            if (isFirst && answer is Problem { Outcome: Problems.Outcomes.Unknown, Position: { } unapplied })
            {
                _ = repeated.EndAfter(unapplied, write.Conditions.Key!);
            }
            else if (isFirst)
            {
                repeated.End(write.Conditions.Key!);
            }
        }

        return answer is Problem problem ? attempts.Explain(repeated.Judge(context.Request, problem, attempts.MadeKey)) : answer;
    }

    /// <summary>Counts the request as one write until its response is sent, however often it is proposed.</summary>
    private Problem? Admit(HttpContext context, WriteRequest write) =>
        admission.Hold(context, Resource.Writes) ?? (write.HasPatches ? admission.Hold(context, Resource.Patches) : null);

    private IResult AnswerTo(WriteRequest write, HttpContext context, WriteResult result, Attempts attempts)
    {
        if (result is WriteResult.Refused && (write.MayHaveWritten || attempts.MayHaveWritten))
        {
            return Problems.OutcomeUnknown(
                null, "The leader that had the write did not respond, and no other leader could report its outcome in time.");
        }

        if (result is WriteResult.NotLeader && node.Status is { LeaderElsewhere: null, Yields: { } why })
        {
            return Problems.NoLeader($"Nothing was written. {why}");
        }

        if (result is WriteResult.NotLeader && node.Status is { LeaderElsewhere: null, View.OutOfSpace: true })
        {
            return Problems.NoLeader("Nothing was written. No leader was found, and this node cannot lead until its disk has space.");
        }

        ReplicaHeaders.Of(context)?.Write(result);
        var answer = WriteResponse.Of(write, result);
        return answer is Problem problem ? ApiKey.Disclose(context, problem) : answer;
    }
}
