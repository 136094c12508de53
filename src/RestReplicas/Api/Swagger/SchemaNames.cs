using RestReplicas.Api.Batches;
using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Changes;
using RestReplicas.Api.Cluster;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Constraints;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Erasures;
using RestReplicas.Api.Errors;
using RestReplicas.Api.FirstMatches;
using RestReplicas.Api.Health;
using RestReplicas.Api.History;
using RestReplicas.Api.Indexes;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Api.Retries;
using RestReplicas.Common;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Api.Swagger;

/// <summary>
/// The names of the OpenAPI schemas. Generated clients name their classes after them, so they stay when a type is renamed.
/// </summary>
internal static class SchemaNames
{
    private static readonly Dictionary<Type, string> Names = new()
    {
        [typeof(NodeReport.BackupStatus)] = "BackupStatus",
        [typeof(BatchBody)] = "Batch",
        [typeof(BatchResultBody)] = "BatchResult",
        [typeof(BatchToRun)] = "BatchToRun",
        [typeof(BatchToRunOperation)] = "BatchToRunOperation",
        [typeof(ChangeEvent)] = "ChangeEvent",
        [typeof(ChangesBody)] = "Changes",
        [typeof(FilterMatch)] = "FilterMatch",
        [typeof(CheckResult)] = "CheckResult",
        [typeof(ClusterBody)] = "Cluster",
        [typeof(ClusterNode)] = "ClusterNode",
        [typeof(CollectionCount)] = "CollectionCount",
        [typeof(CollectionsBody)] = "Collections",
        [typeof(Conflict)] = "Conflict",
        [typeof(UnfitDocument)] = "UnfitDocument",
        [typeof(DeleteQuery)] = "DeleteQuery",
        [typeof(NodeReport.DigestStatus)] = "DigestStatus",
        [typeof(DocumentChange)] = "DocumentChange",
        [typeof(EraseQuery)] = "EraseQuery",
        [typeof(ErasureBody)] = "Erasure",
        [typeof(ErrorBody)] = "Error",
        [typeof(EventHistoryBody)] = "EventHistory",
        [typeof(EventHistoryItem)] = "EventHistoryItem",
        [typeof(FindQuery)] = "FindQuery",
        [typeof(NodeReport.DiskSpace)] = "DiskSpace",
        [typeof(Finding)] = "Finding",
        [typeof(FolderStatus)] = "FolderStatus",
        [typeof(CopyProgress)] = "CopyProgress",
        [typeof(CompactionBody)] = "CompactionBody",
        [typeof(HealthBody)] = "Health",
        [typeof(IndexBody)] = "Index",
        [typeof(IndexPath)] = "IndexPath",
        [typeof(IndexesBody)] = "Indexes",
        [typeof(InvalidDocumentBody)] = "InvalidDocument",
        [typeof(KeysToRevoke)] = "KeysToRevoke",
        [typeof(LevelBody)] = "Level",
        [typeof(NeighbourCluster)] = "NeighbourCluster",
        [typeof(OutcomeBody)] = "Outcome",
        [typeof(OutcomeResult)] = "OutcomeResult",
        [typeof(PageBody)] = "Page",
        [typeof(PageItem)] = "PageItem",
        [typeof(PatchQuery)] = "PatchQuery",
        [typeof(PeerReach)] = "PeerReach",
        [typeof(PositionBody)] = "Position",
        [typeof(ProblemBody)] = "Problem",
        [typeof(PushStatus)] = "PushStatus",
        [typeof(RestoreQuery)] = "RestoreQuery",
        [typeof(RevocationsBody)] = "Revocations",
        [typeof(RevokedBody)] = "Revoked",
        [typeof(UpdateQuery)] = "UpdateQuery",
        [typeof(UpdatedBody)] = "Updated",
        [typeof(QueryShapesBody)] = "QueryShapes",
        [typeof(QueryShapeItem)] = "QueryShape",
        [typeof(SuggestedIndex)] = "SuggestedIndex",
        [typeof(RolledBackBody)] = "RolledBack",
        [typeof(RolledBackItem)] = "RolledBackItem",
        [typeof(BulkChangeBody)] = "Selection",
        [typeof(AggregationBody)] = "Summary",
        [typeof(AggregationItem)] = "SummaryItem",
        [typeof(AggregationQuery)] = "SummaryQuery",
        [typeof(TransferBody)] = "Transfer",
        [typeof(ValidationBody)] = "Validation",
        [typeof(ValidationQuery)] = "ValidationQuery",
        [typeof(VersionItem)] = "VersionItem",
        [typeof(VersionsBody)] = "Versions",
        [typeof(VotersBody)] = "Voters",
        [typeof(WrittenBody)] = "Written",
    };

    public static string Of(Type type) =>
        Names.GetValueOrDefault(type) ?? throw new InvalidOperationException($"Add a name for {type} to {nameof(SchemaNames)}.");
}
