using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.History;

namespace RestReplicas.Storage.Reader;

// The records and the steps of bulk changes.
public sealed partial class DocumentReader
{
    /// <summary>Whether the cluster's level has the records of bulk changes. Once true, it stays true.</summary>
    public bool HasBulkRecords => directory.States.Newest.Format.HasBulkRecords;

    /// <summary>Returns the record that an entry has created; null if there is none, or it has expired.</summary>
    public BulkRecord? FindBulkRecord(Position created) =>
        FindBulkRecord(connection => BulkRecord.Find(connection, created.Index)) is { } record && record.Version.Created == created
            ? record
            : null;

    /// <summary>Returns the record that a key leads to, even if it is of another request; null if there is none.</summary>
    public BulkRecord? FindBulkRecord(KeyHash key) => FindBulkRecord(connection => BulkRecord.Find(connection, key));

    /// <inheritdoc cref="RequestSteps.FindAfter"/>
    public Position? FindStepAfter(RequestName request, long index) =>
        Read((reader, _) => new RequestSteps(reader.Connection, request).FindAfter(index));

    private BulkRecord? FindBulkRecord(Func<SqliteConnection, BulkRecord?> find) => Read((reader, state) =>
        state.Format.HasBulkRecords && find(reader.Connection) is { } record && !record.IsExpired(HiddenIn(state).Now) ? record : null);
}
