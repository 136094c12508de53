using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.History;

/// <summary>Decides which stored versions a read of the history shows.</summary>
/// <param name="State">The state that is read; null to read all versions of a document.</param>
/// <param name="Now">The time by which documents have expired.</param>
/// <param name="HidesExpired">
/// Whether all versions of a life that has expired are hidden. The expiry time of a replaced or deleted version hides nothing.
/// </param>
internal sealed record HistoryView(PastState? State, long Now, bool HidesExpired)
{
    /// <summary>If not null, the view shows what an undo of these entries takes back, in place of the state.</summary>
    public RequestSteps? Steps { get; private init; }

    /// <summary>Returns the view for a query; null if it reads only present documents.</summary>
    /// <param name="applied">The last applied entry.</param>
    /// <exception cref="HistoryGoneException">The query is for a state that is no longer stored.</exception>
    /// <exception cref="HistoryGapException">The query needs a whole state of which versions were never stored.</exception>
    public static HistoryView? Of(SqliteConnection connection, DocumentQuery query, LogPoint applied, long now)
    {
        if (query is { At: null, VersionsOf: null })
        {
            return null;
        }

        var state = query.At is { } at ? PastState.Find(connection, at, query.Collection, applied) : null;
        if (state?.Gap is { } gap && query is { AllowsGap: false, ChangedBy: null })
        {
            throw new HistoryGapException(gap);
        }

        return new(state, now, HidesExpired: !query.IncludesExpired)
        {
            Steps = query.ChangedBy is { } request ? new RequestSteps(connection, request) : null,
        };
    }

    /// <summary>Whether a version and all earlier ones of its life are hidden (<see cref="EarlierLife"/>).</summary>
    public bool HidesLife(DocumentRow row) => HidesExpired && row.EndsInExpiry(Now);

    public bool Shows(DocumentRow row) =>
        Steps is null ? State?.Has(row) != false && !HidesLife(row) : Steps.HaveEnded(row) || Steps.HaveCreated(row);
}
