namespace RestReplicas.Protocol;

/// <summary>
/// Determines what the nodes of a cluster may write: the log entries, the rules for applying them, and the format of files. Releases with
/// different newest levels can form one cluster, which stays at its level until its operator raises it (PROTOCOL.md, Levels).
/// </summary>
public static class ClusterLevel
{
    /// <summary>The level of the first release, whose messages contain no level.</summary>
    public const int First = 1;

    /// <summary>The row with a disk's term and vote has a hash.</summary>
    public const int HashedVotes = 2;

    /// <summary>Idempotency keys are stored in bulk and looked up in memory, and those of relays are counted separately.</summary>
    public const int KeysInMemory = 3;

    /// <summary>Documents can expire, and one log entry can empty a collection.</summary>
    public const int Expiry = 3;

    /// <summary>Former versions of documents are stored, and can be read and restored.</summary>
    public const int History = 4;

    /// <summary>Indexes store a time with an offset as its instant in UTC.</summary>
    public const int Instants = 4;

    /// <summary>Changes of many documents always have a restore point, and so does every entry of a quiet cluster.</summary>
    public const int ExactUndo = 5;

    /// <summary>Commands and versions name their author.</summary>
    public const int Authors = 5;

    /// <summary>The change feed leaves out the content of versions that were forgotten.</summary>
    public const int Erasure = 5;

    /// <summary>Indexes also store a time with an offset such as <c>+01</c> or <c>+0100</c> as its instant.</summary>
    public const int ShortOffsets = 5;

    /// <summary>Collections can have unique indexes and a schema.</summary>
    public const int Constraints = 5;

    /// <summary>Each node records which of its indexes have no document with an array on the way of a path.</summary>
    public const int FlatIndexes = 6;

    /// <summary>An expiry hides only the versions since the document's id was last created.</summary>
    public const int Lives = 6;

    /// <summary>The state has the hashes of revoked API keys.</summary>
    public const int Revocations = 7;

    /// <summary>The steps of a bulk change name their request, so that it can be undone alone.</summary>
    public const int RequestNames = 8;

    /// <summary>A bulk change has a record of its progress, which each step advances.</summary>
    public const int BulkRecords = 9;

    /// <summary>The history stores every version that is replaced or deleted, and a version records that it created its document.</summary>
    public const int AllVersions = 9;

    /// <summary>Times with a zone are instants, all letters have a case, and indexes mark documents with an array on a path.</summary>
    public const int UnicodeCollation = 9;

    /// <summary>
    /// The newest level of the previous release. Every peer must read it, and a leader raises a lower level to it before it serves.
    /// </summary>
    public const int OldestServed = 8;

    /// <summary>The newest level that this release knows. Until that level is complete, nodes offer it only in tests.</summary>
    public const int Newest = 9;
}
