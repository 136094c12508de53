using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.History;

/// <summary>Decides which stored versions a read of the history shows.</summary>
/// <param name="RestorePoint">The restore point that is read; null to read all versions of a document.</param>
/// <param name="Now">The timestamp of the last applied entry.</param>
/// <param name="Expiry">Which versions are hidden because of an expiry.</param>
internal sealed record HistoryView(RestorePoint? RestorePoint, long Now, ExpiryRule Expiry)
{
    /// <summary>If not null, the view shows the versions that these entries have ended, in place of the restore point.</summary>
    public RequestSteps? Steps { get; private init; }

    /// <summary>Returns the view for a query; null if it reads only present documents.</summary>
    /// <exception cref="HistoryGoneException">The query is for a restore point that is no longer stored.</exception>
    public static HistoryView? Of(SqliteConnection connection, DocumentQuery query, long now)
    {
        if (query is { At: null, VersionsOf: null })
        {
            return null;
        }

        var point = query.At is { } at ? RestorePoint.Find(connection, at, query.Collection) : null;
        if (!FileFormat.Of(connection).HasExactUndo)
        {
            return new(point, now, ExpiryRule.HideExpiredVersions);
        }

        return new(point, now, query.IncludesExpired ? ExpiryRule.HideNothing : ExpiryRule.HideExpiredDocuments)
        {
            Steps = query.EndedBy is { } request ? new RequestSteps(connection, request) : null,
        };
    }

    /// <summary>Whether a version and all earlier ones of its life are hidden (<see cref="EarlierLife"/>).</summary>
    public bool HidesLife(DocumentRow row) => Expiry == ExpiryRule.HideExpiredDocuments && row.EndsInExpiry(Now);

    public bool Shows(DocumentRow row)
    {
        if (Steps is not null)
        {
            return Steps.HaveEnded(row);
        }

        var isHidden = Expiry == ExpiryRule.HideExpiredVersions ? row.Meta.ExpiresAt <= Now : HidesLife(row);
        return !isHidden && (RestorePoint is null || row.ExistedBefore(RestorePoint.Before.Index));
    }
}

internal enum ExpiryRule
{
    /// <summary>Below <see cref="ClusterLevel.ExactUndo"/>: each version whose own expiry time has passed.</summary>
    HideExpiredVersions,

    /// <summary>All versions of a life that has expired. The expiry time of a replaced or deleted version hides nothing.</summary>
    HideExpiredDocuments,

    HideNothing,
}
