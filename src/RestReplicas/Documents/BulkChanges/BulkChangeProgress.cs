using RestReplicas.Common;
using RestReplicas.Documents.Guard;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.BulkChanges;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>The progress of a request's bulk change, and the reason why its latest attempt has ended.</summary>
public sealed class BulkChangeProgress(BulkChange bulkChange)
{
    /// <summary>A valid id, for a cursor that no document precedes.</summary>
    private const string AnyId = "0";

    /// <summary>In the place of a record, the guard's place follows this byte, which no id has.</summary>
    private const byte BeforeGuard = byte.MaxValue;

    private QueryPosition _position = bulkChange.Start;

    /// <summary>The steps of this request. Only they know why a document was left unchanged.</summary>
    private Tally _own = Tally.None;

    public BulkChange BulkChange => bulkChange;

    public MatchSearch Search { get; } = new();

    /// <summary>The counts since the request's cursor, including the steps of other attempts.</summary>
    public BulkCounts Counts => Total.Counts.Since(bulkChange.CountsOfCursor);

    public Tally Tally => _own with { Counts = Counts };

    /// <summary>The first step since the request's cursor; null if there is none.</summary>
    public Position? Began { get; internal set; }

    /// <summary>The last step so far; null if none is known.</summary>
    public Position? Ended => Total.LastStep;

    /// <summary>The name that covers all attempts and parts; null before the first step.</summary>
    public RequestName? Name => Total.FirstStep is { } first ? RequestName.OfSteps(first) : null;

    /// <summary>The version of the change's record; null if none is known.</summary>
    public RecordVersion? Record { get; internal set; }

    public bool IsFinished => Total.IsFinished;

    /// <summary>Where the guard continues; null if it has passed the change.</summary>
    public GuardPlace? Guard { get; internal set; }

    /// <summary>Whether only other attempts have advanced the change since the request's cursor.</summary>
    public bool IsReplay { get; private set; }

    /// <summary>Whether an earlier attempt has stored an entry under the request's key, and no record says how far it has come.</summary>
    public bool HasUnknownAttempt { get; private set; }

    /// <summary>The one of <see cref="BulkOperation.FinalChanges"/> that ended the attempt; null if none did.</summary>
    public Change? FailedFinalChange { get; internal set; }

    /// <summary>The refusal of the step or final change before which the attempt has ended; null if there was none.</summary>
    public WriteResult? Obstacle { get; internal set; }

    /// <summary>The progress of the whole change, as its record has it.</summary>
    internal BulkProgress Total { get; private set; } = StartOf(bulkChange);

    /// <summary>The position after which the next step begins.</summary>
    internal QueryPosition Position => _position;

    /// <summary>The number of documents that the request may still change.</summary>
    internal int Missing => bulkChange.MaxDocuments - Counts.Changed;

    /// <summary>The result of the latest entry of the change; null if none is known.</summary>
    internal WriteResult? LatestResult { get; private set; }

    /// <summary>Returns the position for the response's cursor; null if the change is finished.</summary>
    public QueryPosition? ToCursor() => IsFinished ? null : new QueryPosition([], _position.Id.Length == 0 ? AnyId : _position.Id)
    {
        FirstStep = Total.FirstStep,
        Record = Record is { } version ? new RecordMark(version, Total.Counts, bulkChange.PatchHash) : null,
    };

    /// <summary>Begins an attempt at the request's cursor.</summary>
    internal void Begin()
    {
        Search.ForgetCandidates();
        _position = bulkChange.Start;
        Total = StartOf(bulkChange);
        Guard = Name is null ? GuardPlace.Start : null;
        _own = Tally.None;
        Record = null;
        IsReplay = false;
        Obstacle = null;
        LatestResult = null;
        FailedFinalChange = null;
    }

    /// <summary>Returns the progress that a step of this attempt would bring.</summary>
    internal BulkProgress After(BulkChangeStep step, bool isFinished) => Total with
    {
        Place = Encoding.UTF8.GetBytes(step.End.Id),
        Counts = Total.Counts.Add(step.Tally.Counts),
        IsFinished = isFinished,
    };

    /// <summary>Returns the progress of a change whose guard has not finished.</summary>
    internal BulkProgress WhileJudging(GuardPlace guard)
    {
        var place = new ByteWriter();
        guard.Write(place);
        return Total with { Place = (byte[])[.. Encoding.UTF8.GetBytes(_position.Id), BeforeGuard, .. place.Written.Span] };
    }

    /// <summary>Counts a step of this attempt.</summary>
    /// <param name="entry">The position of the step's entry, if it has changed documents.</param>
    internal void Add(BulkChangeStep step, Position entry)
    {
        _position = step.End;
        _own = _own.Add(step.Tally);
        if (step.Changed > 0)
        {
            Total = Total.WithStepAt(entry);
            Began ??= entry;
        }
    }

    /// <param name="result">The result of the entry that has stored the progress; null if none was needed.</param>
    internal void AdvanceTo(BulkProgress next, WriteResult? result)
    {
        Total = next;
        LatestResult = result ?? LatestResult;
        IsReplay = false;
    }

    /// <param name="result">The result of the record's latest entry.</param>
    internal void ContinueFrom(BulkRecord record, WriteResult result)
    {
        IsReplay |= Record is null && record.Version != bulkChange.Start.Record?.Version;
        var place = record.Progress.Place;
        var end = place.Span.IndexOf(BeforeGuard);
        _position = new QueryPosition([], Encoding.UTF8.GetString(end < 0 ? place.Span : place.Span[..end]));
        Guard = end < 0 ? null : GuardPlace.Read(new ByteReader(place[(end + 1)..]));
        Total = record.Progress;
        Record = record.Version;
        LatestResult = result;
    }

    /// <param name="step">The position of that attempt's entry, if it has changed documents.</param>
    internal void MarkUnknownAttempt(Position? step)
    {
        HasUnknownAttempt = true;
        Total = Total with { FirstStep = Total.FirstStep ?? step };
    }

    private static BulkProgress StartOf(BulkChange bulkChange) =>
        new(Encoding.UTF8.GetBytes(bulkChange.Start.Id), bulkChange.CountsOfCursor, IsFinished: false)
        {
            FirstStep = bulkChange.Start.FirstStep,
        };
}
