using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// How far a request has come with its bulk change. Each step has an idempotency key that is derived from the request's, so every
/// attempt finds the steps that are done, on any leader.
/// </summary>
public sealed class BulkChangeProgress(BulkChange bulkChange)
{
    /// <summary>A valid id, for a cursor that no document follows.</summary>
    private const string AnyId = "0";

    /// <summary>Stands for the reasons in a resume point, because those of a patch may quote documents.</summary>
    private const string EarlierReason = "An earlier attempt of this request has left the document unchanged. Its response says why.";

    private IdempotencyKey? _requestKey;

    /// <summary>The key of this part of the request. With another cursor, a client's key stands for another part.</summary>
    private IdempotencyKey? _partKey;

    private QueryPosition _position = bulkChange.Start;
    private bool _isComplete;

    /// <summary>The counts up to the end of the latest step that changed documents.</summary>
    private Tally _stored = Tally.None;

    /// <summary>The counts since then.</summary>
    private Tally _unstored = Tally.None;

    public BulkChange BulkChange => bulkChange;

    public MatchSearch Search { get; } = new();

    /// <summary>The position of the first step of any attempt; null if there is none.</summary>
    public Position? Began { get; private set; }

    /// <summary>The position of the last step of any attempt; null if there is none.</summary>
    public Position? Ended { get; private set; }

    /// <summary>The name that covers all attempts, and the requests that this one continues; null before the first step.</summary>
    public RequestName? Name => (bulkChange.Start.FirstStep ?? FirstStep) is { } first ? RequestName.OfSteps(first) : null;

    /// <summary>The number of steps that changed documents, including those of earlier attempts.</summary>
    public int Steps { get; private set; }

    /// <summary>The number of documents that were deleted, patched or restored.</summary>
    public int Changed { get; private set; }

    public Tally Tally => _stored.Add(_unstored);

    /// <summary>The position after which the remaining documents follow; null if nothing remains to do.</summary>
    public QueryPosition? Next => _isComplete ? null : _position;

    /// <summary>The one of <see cref="BulkOperation.FinalChanges"/> that ended the attempt; null if none did.</summary>
    public Change? FailedFinalChange { get; private set; }

    /// <summary>The refusal of the step or final change before which the attempt has ended; null if there was none.</summary>
    public WriteResult? Obstacle { get; internal set; }

    /// <summary>Whether a retry must not continue an earlier attempt, because the client has its cursor, and may have used it.</summary>
    public bool NeedsCursor { get; internal set; }

    /// <summary>The key of the request that continues this one with its cursor; null without a <see cref="ResumeKey"/>.</summary>
    internal IdempotencyKey? KeyOfContinuation => ResumeKey?.Derive(PartAfter(_position));

    /// <summary>The key of the resume points; null if the client continues with a cursor, or has no key.</summary>
    internal IdempotencyKey? ResumeKey => bulkChange.MustFinish && HasKeyOfClient ? _partKey : null;

    /// <summary>The position of the first step with this cursor; null if there is none.</summary>
    internal Position? FirstStep { get; private set; }

    /// <summary>The result of the latest step that changed documents; null if there is none.</summary>
    internal WriteResult? LatestStep { get; private set; }

    /// <summary>Whether the client made the key. It may then retry a day later, when other documents match.</summary>
    internal bool HasKeyOfClient => _requestKey is { Hash.IsRelays: false };

    internal bool HasKeyOfRelay => _requestKey is { Hash.IsRelays: true };

    /// <summary>
    /// The key of the next step. The first step has the request's own key, which tells other nodes whether anything was written.
    /// </summary>
    internal IdempotencyKey? StepKey => _partKey is null || Steps == 0 ? _partKey : _partKey.Derive($"{Steps}");

    /// <summary>Begins an attempt, which knows no step yet.</summary>
    internal void Begin(IdempotencyKey? requestKey)
    {
        _requestKey = requestKey;
        Search.ForgetCandidates();
        _partKey = HasKeyOfClient && bulkChange.Query.After is { } after ? requestKey!.Derive(PartAfter(after)) : requestKey;
        _position = bulkChange.Start;
        _isComplete = false;
        Steps = 0;
        Changed = 0;
        _stored = Tally.None;
        _unstored = Tally.None;
        FirstStep = null;
        NeedsCursor = false;
        Obstacle = null;
        LatestStep = null;
        FailedFinalChange = null;
    }

    /// <summary>Counts a step that this attempt has computed.</summary>
    internal void Add(BulkChangeStep step, WriteResult result, Position written)
    {
        var changed = step.Changes.Count;
        _unstored = _unstored.Add(step.Tally);
        _position = step.End;
        _isComplete = step.IsLast;
        if (changed > 0)
        {
            _stored = Tally;
            CountStep(result, written, changed);
        }
    }

    /// <summary>
    /// Returns what a step stores after its changes, so that another attempt counts the documents before it, too, and knows where it
    /// ended. Null if the changes tell all that, or if there is no key by which an attempt could find it.
    /// </summary>
    internal StoredProgress? NoteOf(BulkChangeStep step)
    {
        var tally = _unstored.Add(step.Tally);
        var isNeeded = _partKey is not null && (!tally.IsEmpty || step.HasHolders);
        return isNeeded ? new StoredProgress(bulkChange.MaxDocuments, tally, step.End.Id) : null;
    }

    /// <summary>
    /// Continues from what an earlier attempt stored under <see cref="StepKey"/>. Returns false if the request ends with this result:
    /// it is not the replay of a step, or it is the stored end of the earlier attempt.
    /// </summary>
    internal bool TryContinueAfter(WriteResult result)
    {
        if (result is not WriteResult.Applied { Outcome: Outcome.Replayed { First: Outcome.Done { Ids: [.., var lastId] ids } } replay })
        {
            return false;
        }

        if (StoredProgress.Parse(lastId) is not { } stored)
        {
            _position = new QueryPosition([], lastId);
            CountStep(result, replay.At, ids.Count);
            return true;
        }

        if (ids.Count > 1)
        {
            _position = new QueryPosition([], stored.Next!);
            _stored = _stored.Add(stored.Tally);
            CountStep(result, replay.At, ids.Count - 1);
            return true;
        }

        _stored = stored.Tally with { Unfit = _stored.Unfit };
        _unstored = Tally.None;
        _position = new QueryPosition([], stored.Next ?? "");
        _isComplete = stored.Next is null;
        NeedsCursor = !_isComplete;
        return false;
    }

    /// <summary>Leaves a final change to the request that continues this one, which will find no more documents.</summary>
    internal void FailAt(Change finalChange, WriteResult refusal)
    {
        Obstacle = refusal;
        FailedFinalChange = finalChange;
        _isComplete = false;
        if (_position.Id.Length == 0)
        {
            _position = new QueryPosition([], AnyId); // the bulk change has no documents at all
        }
    }

    internal StoredProgress ToStored() => new(bulkChange.MaxDocuments, Tally, Next?.Id);

    internal BulkResumePoint ToResumePoint()
    {
        var tally = Tally with { Unfit = [.. Tally.Unfit.Select(unfit => unfit with { Reason = "" })] };
        return new(_position.Id, Steps, Changed, FirstStep?.ToString(), Ended?.ToString(), tally);
    }

    /// <param name="replay">The result of reading the point, which stands for that of its latest step.</param>
    internal void ResumeAt(BulkResumePoint point, WriteResult replay)
    {
        _position = new QueryPosition([], point.After);
        _stored = point.Tally with { Unfit = [.. point.Tally.Unfit.Select(unfit => unfit with { Reason = EarlierReason })] };
        Steps = point.Steps;
        Changed = point.Changed;
        if (point is { First: { } first, Last: { } last })
        {
            FirstStep = Position.Parse(first);
            Began ??= FirstStep;
            Ended = Position.Parse(last);
            LatestStep = replay;
        }
    }

    private static string PartAfter(QueryPosition position) => $"after {position.Id}";

    private void CountStep(WriteResult result, Position written, int documents)
    {
        _unstored = Tally.None;
        Began ??= written;
        Ended = written;
        FirstStep ??= written;
        LatestStep = result;
        Steps++;
        Changed += documents;
    }
}
