using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.History;

/// <summary>Decides which stored versions a read of the history shows.</summary>
/// <param name="RestorePoint">The restore point that is read; null to read all versions of a document.</param>
/// <param name="Now">The time by which documents have expired.</param>
/// <param name="HidesExpired">
/// Whether all versions of a life that has expired are hidden. The expiry time of a replaced or deleted version hides nothing.
/// </param>
internal sealed record HistoryView(RestorePoint? RestorePoint, long Now, bool HidesExpired)
{
    /// <summary>If not null, the view shows the versions that these entries have ended, in place of the restore point.</summary>
    public RequestSteps? Steps { get; private init; }

    /// <summary>If not null, the view shows the exact versions at this gap's bound, in place of the restore point.</summary>
    public HistoryGap? Gap { get; private init; }

    /// <summary>Returns the view for a query; null if it reads only present documents.</summary>
    /// <param name="applied">The last applied entry.</param>
    /// <exception cref="HistoryGoneException">The query is for a restore point that is no longer stored.</exception>
    /// <exception cref="HistoryGapException">The query needs the whole state at a position that has no restore point.</exception>
    public static HistoryView? Of(SqliteConnection connection, DocumentQuery query, LogPoint applied, long now)
    {
        if (query is { At: null, VersionsOf: null })
        {
            return null;
        }

        var point = query.At is { } at ? RestorePoint.Find(connection, at, query.Collection) : null;
        var mustBeExact = query is { EndedBy: null } and ({ At.Position: not null } or { ReadsExactVersions: true });
        var gap = mustBeExact ? HistoryGap.Find(connection, query.At!, point!, applied) : null;
        if (gap is not null && !query.ReadsExactVersions)
        {
            throw new HistoryGapException(gap);
        }

        return new(point, now, HidesExpired: !query.IncludesExpired)
        {
            Steps = query.EndedBy is { } request ? new RequestSteps(connection, request) : null,
            Gap = gap,
        };
    }

    /// <summary>Whether a version and all earlier ones of its life are hidden (<see cref="EarlierLife"/>).</summary>
    public bool HidesLife(DocumentRow row) => HidesExpired && row.EndsInExpiry(Now);

    public bool Shows(DocumentRow row)
    {
        if (Steps is not null)
        {
            return Steps.HaveEnded(row);
        }

        var existed = Gap?.IsExact(row) ?? (RestorePoint is null || row.ExistedBefore(RestorePoint.Before.Index));
        return existed && !HidesLife(row);
    }

    /// <summary>Whether a row stands for a document whose content at the bound is unknown.</summary>
    public bool IsUnknown(DocumentRow row) => Gap?.LeavesBoundOpen(row) == true && !HidesLife(row);
}
