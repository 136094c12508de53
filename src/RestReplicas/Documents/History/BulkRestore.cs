using RestReplicas.Common;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.History;

/// <summary>
/// Writes documents of the history again, and deletes those that an undone request has created. It reverts no write from outside its scope,
/// and says why it skips a document.
/// </summary>
public sealed class BulkRestore(RestoreScope scope, INodeView node, DocumentReader reader, RestorePointWaiter restorePoints) : BulkOperation
{
    private const string WrittenAgain = "The document has other content, from a write that is not undone.";

    private static readonly Decision Expired = Decision.Skip("The expiry time of the earlier version has passed.");

    private static readonly Decision ExpiredAfterChange = Decision.Skip(
        "The document was changed again, and has expired since. To bring it back, undo a period that includes that change.");

    private static readonly Decision ChangedSinceCreation =
        Decision.Skip("The request has created this id, but it was written again since, perhaps as another document. See its _versions.");

    private static readonly Decision DeletedAgain = Decision.Skip(
        "The id was used and deleted again since. To bring the earlier document back, restore it with the request's Replica-At as .at.");

    /// <summary>Null if there is no period.</summary>
    private UndonePeriod? _period;

    /// <summary>The cluster's time when the attempt began, in Unix milliseconds.</summary>
    private long _now;

    public override BulkKind Kind => BulkKind.Restore;

    public override bool WritesDocuments => true;

    /// <summary>Losing such a document would be worse.</summary>
    public override bool WritesInvalidDocuments => true;

    /// <summary>If only deletions are undone, that is of no use: a holder exists, and so is not changed.</summary>
    public override bool CanChangeInAnyOrder => scope.UndoesWrites;

    /// <summary>Waits until the period is over, because otherwise later writes would be undone, too.</summary>
    public override async ValueTask<WriteResult?> Prepare(Deadline deadline)
    {
        var (at, until, request) = scope;
        if (await restorePoints.WaitFor(at, deadline) is { } notFinal)
        {
            return notFinal;
        }

        if (until is not null && await restorePoints.WaitForEnd(until, deadline) is { } notOver)
        {
            return notOver;
        }

        try
        {
            _now = Math.Max(reader.Time, node.Status.View.Time.At(node.Now.Clock));
            var state = reader.FindState(at);
            if (request is not null)
            {
                return RefuseUnrecorded(request);
            }

            return state.Gap is { } gap ? new DocumentRefusal.NotStored(gap) : FindPeriod(state);
        }
        catch (HistoryGoneException e)
        {
            return new DocumentRefusal.HistoryGone(e.First);
        }
    }

    /// <param name="document">The document as it was, or as the undone request has created it.</param>
    public override Decision Decide(string collection, StoredDocument document, WorkBudget work)
    {
        var present = reader.Get(collection, document.Id).Document;
        if (document.IsCreation && scope.Request is { } request && reader.IsStepOf(request, document.Version.Index))
        {
            return DecideAboutCreated(collection, document, present);
        }

        if (present is null)
        {
            return DecideAboutMissing(collection, document);
        }

        var hasSameBody = present.Body.AsSpan().SequenceEqual(document.Body);
        if (hasSameBody && present.ExpiresAt == document.ExpiresAt)
        {
            return Decision.NothingToDo;
        }

        var isUndone = Undoes(new LastChange(present.Version.Index, present.UpdatedAt), document);
        if (isUndone && !HasExpired(document))
        {
            return Decision.Write(PutOf(collection, document, present.Version), present);
        }

        if (hasSameBody)
        {
            return Decision.NothingToDo;
        }

        if (isUndone)
        {
            return Expired;
        }

        return scope.UndoesWrites ? Decision.Skip(WrittenAgain) : Decision.Keep(WrittenAgain);
    }

    /// <summary>Defines the indexes again that were deleted since the bound, unless filters select only some documents.</summary>
    public override IEnumerable<Change> FinalChanges(DocumentQuery query)
    {
        if (query.Filters.Count > 0)
        {
            return [];
        }

        return
            from index in reader.FormerIndexes(query.Collection, scope.At)
            where !scope.UndoesWrites || Undoes(new LastChange(index.End!.Value.Index, index.End.Value.Time))
            select new Change.PutIndex(query.Collection, index.Id, Encoding.UTF8.GetString(index.Body));
    }

    private bool Undoes(LastChange change) => scope.Request is { } request
        ? change.Index is { } index && reader.IsStepOf(request, index)
        : _period?.Includes(change) == true;

    /// <summary>Saves a read if the change has ended the version: the query has found the version for that reason.</summary>
    private bool Undoes(LastChange change, StoredDocument former) =>
        (scope.Request is not null && change.Index == former.End!.Value.Index) || Undoes(change);

    /// <summary>Such a version is never restored: it would vanish immediately, and take a living document with it.</summary>
    private bool HasExpired(StoredDocument former) => former.ExpiresAt <= _now;

    private static Decision DecideAboutCreated(string collection, StoredDocument created, StoredDocument? present)
    {
        if (present is null)
        {
            return Decision.NothingToDo;
        }

        return present.Version == created.Version
            ? Decision.Write(new Change.Delete(collection, created.Id, new Condition.Unchanged(created.Version)), present)
            : ChangedSinceCreation;
    }

    private Decision DecideAboutMissing(string collection, StoredDocument former)
    {
        var end = scope.UndoesWrites ? reader.FindEnd(collection, former.Id, former.Version) : null;
        if (end?.LastChange is { } last)
        {
            var hasExpiredUnchanged = last.Index == former.Version.Index;
            if (hasExpiredUnchanged)
            {
                return Decision.NothingToDo;
            }

            if (!Undoes(last, former))
            {
                return DecideAboutChangedAgain(collection, former, end.Value);
            }
        }

        if (HasExpired(former))
        {
            return Expired;
        }

        var put = PutOf(collection, former, present: null) with { UndoesExpiry = end is { HasExpired: true } };
        return Decision.Write(put, reader.GetEvenIfHidden(collection, former.Id));
    }

    /// <summary>A document that somebody else has deleted is not missed, and neither is one that would have expired.</summary>
    private Decision DecideAboutChangedAgain(string collection, StoredDocument former, DocumentEnd end)
    {
        if (HasExpired(former))
        {
            return Decision.NothingToDo;
        }

        if (end.HasExpired)
        {
            return ExpiredAfterChange;
        }

        return scope.Request is not null && reader.IsIdReusedAfter(collection, former) ? DeletedAgain : Decision.NothingToDo;
    }

    /// <summary>Refuses a bulk change that began before the cluster recorded steps, because only a part of it would be undone.</summary>
    private DocumentRefusal.Unclear? RefuseUnrecorded(RequestName request) => reader.IsStepOf(request, request.First.Index)
        ? null
        : new(
            scope.At.Parameter,
            $"No request is known as {request}, so nothing was changed. If it began below cluster level {ClusterLevel.RequestNames}, "
            + "undo its period: send its filter, its Replica-At as .at, and its Replica-Until as .until.");

    /// <summary>Returns a refusal if the period ends before it begins. The handler has compared two bounds of the same form.</summary>
    private DocumentRefusal.Unclear? FindPeriod(PastState beginning)
    {
        if (scope.Until is not { } until)
        {
            return null;
        }

        // A change whose index is unknown was made long before any position that is no restore point.
        var end = reader.FindState(until);
        _period = new UndonePeriod(until.Position is null ? until.Time : end.Previous.Time + 1, until.Position?.Index);
        var isBackwards = (until.Position ?? end.Before)?.Index < beginning.Before?.Index
            || end.Previous.Before.Index < beginning.Previous.Before.Index; // also holds for a time that the log cannot translate
        return isBackwards ? new(until.Parameter, ExplainBackwards(scope.At, until)) : null;
    }

    public static string ExplainBackwards(PointInTime at, PointInTime until) =>
        $"'{until.Parameter}' ends the period to undo, so it must be later than '{at.Parameter}'.";

    private static Change.Put PutOf(string collection, StoredDocument former, Position? present) =>
        new(collection, former.Id, new Condition.Unchanged(present), former.Body, Expiry.At(former.ExpiresAt));
}
