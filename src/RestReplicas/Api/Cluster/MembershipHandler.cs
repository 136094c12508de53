using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Cluster;

/// <param name="Leader">The new leader.</param>
public sealed record TransferBody(string Leader);

/// <param name="Position">The position of the change in the log.</param>
/// <param name="Voters">The voters after the change.</param>
public sealed record VotersBody(string Position, IReadOnlyList<string> Voters);

/// <param name="Position">The position of the change in the log.</param>
/// <param name="Level">The cluster's level after the change.</param>
public sealed record LevelBody(string Position, int Level);

/// <summary>Handles changes of the leader, the voters and the level.</summary>
internal sealed class MembershipHandler(
    Node node, NodeReporter reporter, WriteOptions options, LeaderRouter router, ClusterStatusCollector statuses, EventJournal journal)
{
    /// <summary>Transfers leadership to the voter in <c>?to=n2</c>, or to the most up-to-date one.</summary>
    public async Task<IResult> Transfer(HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var to = query.Text("to");
        if (to is not null && !NodeName.IsValid(to))
        {
            query.Refuse("to", $"'{to}' is not a node's name.");
        }

        if ((query.Finish() ?? CheckBody(context) ?? await AskLeader(context)) is { } fault)
        {
            return fault;
        }

        var result = await node.Transfer(to is null ? null : new(to), context.RequestAborted);
        if (result is TransferResult.Done(var successor))
        {
            journal.Add(EventJournal.Transfer, new { to = successor.Value, why = "An administrator has asked for it." });
            reporter.HandedOver = DateTime.UtcNow; // so that LeaderSpreader does not undo the transfer
        }

        return result switch
        {
            TransferResult.Done done => TypedResults.Ok(new TransferBody(done.Leader.Value)),
            TransferResult.Refused refused => Problems.Refused(refused.Why),
            _ when !node.Status.Leads =>
                Problems.OutcomeUnknown(null, "") with
                {
                    Detail = "This node no longer leads, and no successor is known yet. Check GET /cluster before you retry.",
                },
            _ => Problems.NoLeader($"{to ?? "The successor"} did not take over; {node.Status.Name} still leads. Nothing is lost."),
        };
    }

    public async Task<IResult> Change(string name, bool votes, HttpContext context)
    {
        if (CheckBody(context) is { } problem)
        {
            return problem;
        }

        if (!NodeName.IsValid(name))
        {
            return Problems.InvalidRequest("name", $"'{name}' is not a node's name.");
        }

        if (await AskLeader(context) is { } elsewhere)
        {
            return elsewhere;
        }

        if (votes && Promotion.FindObstacle(await statuses.Take(context.RequestAborted), name) is { } obstacle)
        {
            return Problems.Refused(obstacle);
        }

        var result = await node.ChangeVoters(new(name), votes, options.TimeLimit, context.RequestAborted);
        return Answer(result, done =>
        {
            var voters = done.Configuration.Voters.Select(voter => voter.Name.Value).Order(StringComparer.Ordinal);
            return new VotersBody(done.Position.ToString(), [.. voters]);
        });
    }

    /// <summary>Raises the cluster's level to the newest one that all its nodes support.</summary>
    public async Task<IResult> RaiseLevel(HttpContext context) =>
        CheckBody(context) ?? await AskLeader(context) ?? Answer(
            await node.RaiseLevel(options.TimeLimit, context.RequestAborted),
            done => new LevelBody(done.Position.ToString(), done.Configuration.Level));

    private static IResult Answer<T>(ConfigurationResult result, Func<ConfigurationResult.Done, T> body) => result switch
    {
        ConfigurationResult.Done done => TypedResults.Ok(body(done)),
        ConfigurationResult.Refused { IsNoVoter: true } refused => Problems.Refused(refused.Why) with { Parameter = "name" },
        ConfigurationResult.Refused refused => Problems.Refused(refused.Why),
        ConfigurationResult.Unknown unknown => Problems.OutcomeUnknown(unknown.Position, "The change was not committed in time."),
        _ => throw new InvariantBrokenException("a change of the configuration has a known result"),
    };

    /// <summary>Refuses requests with a body, because it would be ignored.</summary>
    internal static Problem? CheckBody(HttpContext context) =>
        context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true }
            ? Problems.InvalidRequest(
                StatusCodes.Status400BadRequest,
                "This route takes no body: all its parameters are in the URL. Send the request without a body.")
            : null;

    /// <summary>Routes the request to the leader and returns its response, or returns null once this node leads.</summary>
    private async Task<IResult?> AskLeader(HttpContext context)
    {
        var attempts = new Attempts(Deadline.After(options.TimeLimit));
        while (node.Status is { Leads: false } status)
        {
            if (await router.Ask(context, attempts, status) is { } answer)
            {
                return answer;
            }

            if (attempts.AreOver)
            {
                return attempts.Explain(Problems.NoLeader("Only a leader can do this, and none is known. Retry later."));
            }
        }

        return null;
    }
}
