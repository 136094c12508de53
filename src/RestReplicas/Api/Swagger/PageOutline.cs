namespace RestReplicas.Api.Swagger;

/// <summary>The introduction of Swagger UI, and the order of its operations.</summary>
internal static class PageOutline
{
    /// <summary>Markdown. A link to an operation id opens that operation (page.js).</summary>
    public const string Steps = """
        JSON documents, copied to every node. One node leads and takes the writes; every node serves reads.
        Under *Servers*, choose a node that does not lead (behind a load balancer, keep *this address*). Then open each step, and
        click **Execute**. The examples really change the collections `books`, `loans` and `readers`.

        1. **[Write at a follower](#putDocument).** It redirects (307) or forwards the write to the leader, so the response
           has `replica-role: leader`.
        2. **[Read the staleness](#getDocument).** The follower responds from its own copy: `replica-role: follower`.
           `replica-staleness` says how many seconds the copy may be behind.
        3. **[Query](#listDocuments).** The filter `{"pages[gte]":"100"}` finds your book, without an index or a schema.
           The page sends it as `?pages[gte]=100`.
        """;

    public const string KeyNeeded = "This cluster needs an API key: click **Authorize** first.";

    /// <summary>The groups, also of the manual's reference. An example may need what an example above it has created.</summary>
    public static readonly Group[] Groups =
    [
        new(
            "Documents",
            "JSON objects in collections. A collection exists once it holds a document.",
            ["putDocument", "getDocument", "createDocument", "patchDocument", "deleteDocument", "runBatch"]),
        new(
            "Queries",
            "Filter, sort, page and aggregate, in the URL or in JSON.",
            ["listDocuments", "findDocuments", "getSummary", "summarizeDocuments", "listCollections"]),
        new(
            "Updates and bulk changes",
            "Change what a filter selects. The examples of bulk changes select no document.",
            ["updateDocument", "patchDocuments", "patchDocumentsWhere", "deleteDocuments", "deleteDocumentsWhere"]),
        new("Indexes", "Make queries fast, and values unique.", ["putIndex", "listIndexes", "getIndex", "deleteIndex"]),
        new("Schemas", "Refuse documents that do not fit.", ["validateDocuments", "putSchema", "getSchema", "deleteSchema"]),
        new(
            "Change feed",
            "Every change, in order, from any node. If the log's beginning is gone (410), clear `since`.",
            ["followCollectionChanges", "followChanges"]),
        new(
            "History and undo",
            "Earlier versions of documents, and the outcomes of writes.",
            ["listVersions", "restoreDocuments", "forgetVersions", "eraseVersions", "getPosition"]),
        new(
            "Monitoring",
            "The state of the nodes. This page shows the first two seconds of a stream.",
            ["getCluster", "followClusterEvents", "getClusterHistory", "getMetrics"]),
        new(
            "Health checks",
            "For load balancers: 200 means yes, and 503 means no.",
            ["checkLive", "checkReady", "checkJoined", "checkFollower", "checkLeader"]),
        new(
            "Administration",
            "Backups, voters and the leader. The last two examples really change the cluster. Ask a node directly, not a load balancer.",
            ["getBackup", "getQueryShapes", "getRolledBack", "getRevocations", "addVoter", "transferLeadership"]),
        new(
            "Use with care",
            "These weaken the cluster, or cannot be undone. A new cluster refuses the examples (409), but yours may execute them.",
            ["compactNode", "removeVoter", "revokeKeys", "raiseLevel"]),
    ];

    /// <param name="Operations">The operation ids.</param>
    public sealed record Group(string Name, string Description, string[] Operations);
}
