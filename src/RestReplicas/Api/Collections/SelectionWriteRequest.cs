using RestReplicas.Api.Consistency;
using RestReplicas.Api.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Lists;
using RestReplicas.Api.Patches;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Collections;

/// <summary>
/// Deletes or patches the documents that match filters, in the order of their ids, in atomic steps. Each step has an Idempotency-Key that is derived
/// from the request's, so a repeated request skips the steps that are done, on any leader. With a client's own key, it also finds how the first
/// request ended.
/// </summary>
/// <param name="Most">The maximum number of documents to change.</param>
/// <param name="Patch">The patch; null to delete the documents.</param>
/// <param name="IsClear">Whether the client has said that the filters may select all documents.</param>
public sealed record SelectionWriteRequest(
    ListRequest List, int Most, Patch? Patch, bool IsClear, WriteConditions Conditions, SelectionReader Reader, PatchProposer Proposer, long MaxWork)
    : WriteRequest(Conditions)
{
    /// <summary>
    /// The prefix of a document id that no client can use. The last step checks that this document does not exist. The id contains how the request
    /// ended, and all releases store it in the outcome of the key. It sorts after all other ids, so that earlier releases find no documents after it.
    /// </summary>
    private const string End = "\u007f";

    /// <summary>If not null, the list reads the past, and its documents are restored.</summary>
    public Restoration? Restoration { get; init; }

    private IdempotencyKey? _key;

    /// <summary>The position of the first step.</summary>
    private Position? _began;

    /// <summary>The number of finished steps, including those of earlier attempts.</summary>
    private int _steps;
    private int _changed;

    /// <summary>The number of documents that the patch does not fit.</summary>
    private int _unfit;

    /// <summary>The position after which the remaining documents follow; null if none remain.</summary>
    private ListPosition? _next;

    public override bool HasPatches => Patch is not null || Restoration is not null;

    public override bool MayHaveWritten => _changed > 0;

    private string Collection => List.Query.Collection;

    /// <summary>Whether the client made the key. The request's end is then stored: a client may retry a day later, when other documents match.</summary>
    private bool IsKeyOfClient => _key is { Hash.IsRelays: false };

    public override async ValueTask<WriteResult> Propose(Node node, WriteBudget.Claim claim, Deadline deadline, CancellationToken cancelled)
    {
        Begin(List.Query.After is { } after ? $" after {after.Id}" : "");
        if (List.Query.At is { } moment && await Reader.WaitFor(moment, node, deadline) is { } unknown)
        {
            return unknown;
        }

        WriteResult? done = null;

        // A probe for the key: a known key replays its outcome. With a new key, this check fails as stale, which is not stored, so the key stays unused.
        var ask = new Change.Check(Collection, End, new Condition.Unchanged(new(new(1), 1)));
        if (IsKeyOfClient)
        {
            WriteResult earlier;
            while ((earlier = await Write(node, ask, deadline)) is not WriteResult.Applied { Outcome: Outcome.Stale })
            {
                if (!Pass(earlier))
                {
                    return earlier;
                }

                done = _steps > 0 ? earlier : null;
            }
        }

        var last = IsKeyOfClient && done is WriteResult.Applied { Outcome: Outcome.Replayed { At: var at } } ? at : default(Position?);
        var (first, work) = (_next, new PatchBudget(MaxWork));
        var begins = Deadline.After(deadline.Remaining * 3 / 4); // leaves time for the last step and for sending the response
        while (_changed < Most && _next is not null)
        {
            cancelled.ThrowIfCancellationRequested();
            var (step, isAsked) = (default(SelectionStep), false);
            var result = await Proposer.Propose([new(Collection, "")], Compute, claim, Conditions.Acks, deadline, cancelled);
            if (result.IsRefused || result is WriteResult.Applied { Outcome: Outcome.Stale })
            {
                // Answers with the finished steps, if any. With a relay's key, the next leader continues instead: it knows these steps by their keys.
                return result is WriteResult.NotLeader or WriteResult.Lost && (done is null || _key is { Hash.IsRelays: true }) ? result
                    : done ?? (_next == first ? result : Nothing(node));
            }

            if (result is WriteResult.Applied { Position: var position, Outcome: Outcome.Done { Ids: var ids } })
            {
                _began ??= ids.Count > 0 ? position : null;
                (_changed, _unfit, _next) = (_changed + ids.Count, _unfit + step!.Unfit, step.Next);
                (_steps, done) = ids.Count > 0 ? (_steps + 1, result) : (_steps, done);
            }
            else if (Pass(result))
            {
                done = result;
            }
            else
            {
                return result;
            }

            if (begins.IsOver && _next is not null)
            {
                return done ?? Nothing(node); // the client continues with 'next'
            }

            async ValueTask<(Command?, WriteResult?)> Compute()
            {
                // An earlier or concurrent attempt has done this step, so a check with the same key returns that attempt's outcome. The check is sent
                // only once: if the key has just been forgotten, the next call computes the step again.
                if (!isAsked && KeyOf(_steps) is { } key && node.Knows(key))
                {
                    isAsked = true;
                    return (new(key, [ask]), null);
                }

                (step, var refusal) = await Reader.Read(List, _next, Most - _changed, Patch, work, last, IsClear || _steps > 0 || List.Query.After is not null, Restoration);
                return refusal is not null ? (null, refusal)
                    : step!.Changes is [] ? (null, Nothing(node))
                    : (new(KeyOf(_steps), step.Changes), null);
            }
        }

        if (Restoration is not null && _next is null && List.Filters is [])
        {
            await Reader.RestoreIndexes(List.Query, node, deadline);
        }

        if (IsKeyOfClient)
        {
            var end = string.Create(CultureInfo.InvariantCulture, $"{End}{Most} {_unfit} {_next?.Id}");
            var result = await Write(node, new Change.Check(Collection, end, new Condition.Absent()), deadline);
            if (done is null && result is not WriteResult.Applied)
            {
                return result; // the end is not stored, so a repeated request could not know that there was nothing to do
            }
        }

        return done ?? Nothing(node);
    }

    public override WriteAnswer Answer(WriteAnswer result)
    {
        var next = _next is null ? null : Cursor.After(_next, List.QueryKey.Span);
        var body = Restoration is not null ? new SelectionBody { Restored = _changed, Changed = _unfit, Next = next }
            : Patch is null ? new() { Deleted = _changed, Next = next }
            : new() { Patched = _changed, Unfit = _unfit, Next = next };
        return new(result.At, StatusCodes.Status200OK) { Body = WriteAnswer.Json(body), Before = _began };
    }

    private static WriteResult.Applied Nothing(Node node) => new(node.Status.Applied, new Outcome.Done([], []), Acks: 0, Voters: 0);

    /// <param name="part">Distinguishes this part of a request from others with the same key.</param>
    private void Begin(string part)
    {
        _key = Conditions.Key is { Hash.IsRelays: false } key && part.Length > 0 ? new(key.Owner, key.Value + part, () => key.Fingerprint) : Conditions.Key;
        (_steps, _changed, _unfit, _next) = (0, 0, 0, List.Query.After ?? new([], ""));
    }

    /// <summary>Skips a step of an earlier attempt. Returns false if the result is from another write, or marks the end of the request.</summary>
    private bool Pass(WriteResult result)
    {
        if (result is not WriteResult.Applied { Outcome: Outcome.Replayed { At: var at, First: Outcome.Done { Ids: [.., var last] ids } } })
        {
            return false;
        }

        if (!last.StartsWith(End, StringComparison.Ordinal))
        {
            _began ??= at;
            (_steps, _changed, _next) = (_steps + 1, _changed + ids.Count, new([], last));
            return true;
        }

        var end = last[End.Length..].Split(' ');
        if (end[0] != Most.ToString(CultureInfo.InvariantCulture))
        {
            Begin($"{(List.Query.After is { } after ? $" after {after.Id}" : "")} limit {Most}");
            return true;
        }

        (_unfit, _next) = (int.Parse(end[1], CultureInfo.InvariantCulture), end[2] is "" ? null : new([], end[2]));
        return false;
    }

    private ValueTask<WriteResult> Write(Node node, Change change, Deadline deadline) =>
        node.Write(new(KeyOf(_steps), [change]), Acks.Majority, deadline.Remaining, CancellationToken.None);

    /// <summary>
    /// Returns the key of a step. The first step has the request's own key, which tells other nodes whether anything was written. The keys of later
    /// steps contain a space, so no client can use the same ones.
    /// </summary>
    private IdempotencyKey? KeyOf(int step) =>
        _key is not { } key || step == 0 ? _key : new(key.Owner, $"{key.Value} {step}", () => key.Fingerprint);
}

/// <summary>The response to a change of all documents that match filters.</summary>
public sealed record SelectionBody
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Deleted { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Patched { get; init; }

    /// <summary>The number of documents that were not changed because the patch does not fit them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Unfit { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Restored { get; init; }

    /// <summary>The number of documents that exist with other content than at the moment. They were not changed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Changed { get; init; }

    /// <summary>Null if all are done. Otherwise the timeout or the limit was reached: send the same request with this <c>cursor</c>.</summary>
    public string? Next { get; init; }
}
