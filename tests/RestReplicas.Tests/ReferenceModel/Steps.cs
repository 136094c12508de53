namespace RestReplicas.Tests.ReferenceModel;

/// <summary>
/// One step of a history, said in features. What it names (a current version, an earlier key, a reader) is looked up when its turn comes, so
/// every history means something, also one out of which steps were taken.
/// </summary>
internal abstract record Step;

/// <param name="Back">Which earlier key is sent again: 0 is the last one.</param>
internal sealed record WriteStep(
    IReadOnlyList<Part> Parts, bool IsBatch, KeyUse Key, int Back, Acknowledged Acks, BodyCompression Packing, PreferReturn Wanted,
    bool InSession) : Step
{
    public override string ToString() =>
        $"{(IsBatch ? "Batch" : "Write")} {string.Join(" + ", Parts)} Key:{Key} {Back} Acks:{Acks} Packing:{Packing} Wanted:{Wanted} InSession:{InSession}";
}

internal sealed record ReadStep(DocumentAt At, ReadPrecondition Known, Level Level, BodyCompression Accepted, bool IsHead, bool InSession)
    : Step;

/// <summary>Reads some pages of a list, and goes on when it comes again.</summary>
/// <param name="Reader">Who reads. All others of its parameters count only where it begins.</param>
internal sealed record PageStep(
    int Reader, int Pages, string Collection, string Filter, string Sort, string Fields, int Limit, Level Level, BodyCompression Accepted,
    bool IsCounted, bool InSession) : Step;

/// <summary>Reads some pages of the feed, and goes on when it comes again.</summary>
/// <param name="Collection">Null: all of them.</param>
internal sealed record FollowStep(int Reader, int Pages, string? Collection, bool WithDocuments, int Limit, bool Streams) : Step;

/// <param name="IsThere">Defines it; else removes it.</param>
internal sealed record IndexStep(string Collection, string Path, bool IsThere) : Step;

/// <summary>Changes the rules of a collection.</summary>
/// <param name="IsBesideWrites">Whether many clients write to the collection at the same time.</param>
internal abstract record ConstraintStep(bool IsBesideWrites) : Step;

/// <param name="Rule">Its place in <see cref="UniqueConstraint.All"/>.</param>
internal sealed record UniqueStep(string Collection, int Rule, bool IsBesideWrites) : ConstraintStep(IsBesideWrites);

/// <param name="Schema">Its place in <see cref="SchemaConstraint.All"/>.</param>
internal sealed record SchemaStep(string Collection, int Schema, bool IsBesideWrites) : ConstraintStep(IsBesideWrites);

/// <summary>Deletes one of the unique indexes and schemas that exist.</summary>
internal sealed record DropStep(int Which, bool IsBesideWrites) : ConstraintStep(IsBesideWrites);

/// <summary>Changes or deletes what matches a filter.</summary>
/// <param name="Patch">Null: it is deleted.</param>
/// <param name="Limit">0: none.</param>
internal sealed record BulkChangeStep(string Collection, string Filter, Kind? Patch, int Value, int Limit, bool HasKey) : Step;

/// <summary>Updates one document, by <c>_update</c> or in a batch, and repeats the request if it has a key.</summary>
/// <param name="Value">Selects the update.</param>
internal abstract record UpdateStep(string Collection, int Value, bool HasKey, bool Expires) : Step;

internal sealed record FirstMatchStep(string Collection, string Where, string Sort, int Value, bool HasKey, bool Expires)
    : UpdateStep(Collection, Value, HasKey, Expires);

/// <param name="Id">Null if the document is named by its <c>u</c>. Otherwise that is a further condition.</param>
internal sealed record UpsertStep(string Collection, string? Id, int? U, bool IsBatch, int Value, bool HasKey, bool Expires)
    : UpdateStep(Collection, Value, HasKey, Expires);

/// <summary>Deletes a whole collection.</summary>
internal sealed record EmptyStep(string Collection, bool NamesIndexes, bool HasKey) : Step;

/// <summary>Reads a collection as it was before an earlier change of many documents.</summary>
/// <param name="Restores">And brings back what is gone.</param>
internal sealed record HistoryStep(int Back, AggregationStep Question, string Sort, bool Restores) : Step;

/// <summary>Deletes the former versions of a document.</summary>
internal sealed record DeleteVersionsStep(DocumentAt At) : Step;

internal sealed record AggregationStep(string Collection, string Filter, string Group) : Step;

/// <summary>Sends an earlier request for many documents again, with its key.</summary>
internal sealed record RepeatBulkRequestStep(int Back) : Step;

/// <summary>Many clients write at the same time.</summary>
/// <param name="Ids">Among how many documents the writes are.</param>
internal sealed record BurstStep(string Collection, int Writes, int Ids) : Step;

/// <summary>A request that is put together at random.</summary>
internal sealed record MalformedRequestStep(int Seed) : Step;

/// <summary>Asks what became of an earlier write.</summary>
internal sealed record OutcomeStep(int Back) : Step;

internal sealed record TimeStep(int Hours) : Step;

/// <param name="Gently">As an operator stops a node; else it ends without a word.</param>
internal sealed record RestartStep(bool Gently) : Step;

internal sealed record BackupStep : Step;

/// <summary>Restores the last backup.</summary>
internal sealed record RestoreStep : Step;

/// <summary>Copies a collection to another cluster, or what has changed since it was copied.</summary>
internal sealed record MoveStep(string Collection) : Step;

/// <summary>What is done to one document: a write's, or one of a batch's operations.</summary>
/// <param name="Value">What document or patch it is.</param>
internal sealed record Part(Kind Kind, DocumentAt At, Guard Guard, int Value, ExpiryChoice Life = ExpiryChoice.Unstated)
{
    public override string ToString() => $"{Kind} {At.Collection}/{At.Id} if {Guard} ({Value}) {Life}";
}

internal sealed record DocumentAt(string Collection, string Id);

internal enum Kind
{
    Put,
    Post,
    Merge,
    Operations,
    Delete,
    Check,
}

/// <summary>If-Match with the current version, an older one, any or a compressed copy's; or If-None-Match: *.</summary>
internal enum Guard
{
    None,
    Current,
    Old,
    Any,
    Compressed,
    Absent,
}

/// <summary>When the document expires.</summary>
internal enum ExpiryChoice
{
    Unstated,
    FiveHours,
    TenHours,
    Day,
    Moment,
}

/// <summary>A key of its own; or an earlier one, with the same request or with this one.</summary>
internal enum KeyUse
{
    None,
    Fresh,
    Repeated,
    Taken,
}

internal enum Acknowledged
{
    Unstated,
    Majority,
    All,
    Leader,
}

internal enum BodyCompression
{
    None,
    Gzip,
    Brotli,
}

internal enum PreferReturn
{
    Unstated,
    Minimal,
    Representation,
}

/// <summary>What a reader has: If-None-Match with the current version, an old one, a gzip copy's; or what it insists on: If-Match.</summary>
internal enum ReadPrecondition
{
    Nothing,
    Current,
    Old,
    Compressed,
    InsistsOnCurrent,
    InsistsOnOld,
}

internal enum Level
{
    Unstated,
    Leader,
    Linearizable,
    MaxStaleness,
    MaxAge,
    MinPosition,
}
