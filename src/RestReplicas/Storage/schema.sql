-- The tables of a node's database (replica.db) at the newest cluster level. The service does not run this file: DatabaseFormat creates
-- the first format, and migrates it level by level. SchemaTests compares the result with this file.
--
-- Each table is of one kind:
--
--   digest       Replicated. Each row has a hash (RowHash), and applied.digest is the sum of these hashes.
--   replicated   Follows from the log, but is not in the digest. Nodes may trim it, or divide it into rows, differently.
--   local        Each node decides on its own content.
--
-- A snapshot is a copy of the file without the row of "node" and without unapplied entries. It may lack the history. A backup has no
-- rows in log, outcomes and erased either, and its history begins at its position.
--
-- Stored names never change, so some differ from those in the code:
--
--   moments, brief_moments   lasting and brief restore points (RestorePointTable)
--   rules, claims.rule       constraints: unique indexes and schemas (ConstraintRow)
--   removals                 documents that expire, and emptied collections (RemovalTable, HiddenDocuments)
--   erased                   erasures (ErasureTable)
--   histories                the sizes of histories (HistorySizes)
--
-- "idx" is a log index. With "term", it is the position of an entry. Times are Unix milliseconds, by the timestamps of entries.
-- A table with the column "only" has at most one row.


-- THE NODE

-- Local. This disk's identity and Raft's hard state (NodeRow).
CREATE TABLE node (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    cluster_name TEXT NOT NULL,
    disk BLOB NOT NULL,                 -- the disk id
    cluster BLOB,                       -- the cluster id; NULL until the disk has joined a cluster
    term INTEGER NOT NULL,
    voted_for BLOB,                     -- a disk id
    starts INTEGER NOT NULL,            -- increased whenever the file is opened, so that the first checkpoint syncs it
    replacement INTEGER NOT NULL,       -- 1 if this disk replaces another, and so must not bootstrap a cluster
    hash BLOB                           -- covers the columns from cluster_name to replacement, except starts
) STRICT;

-- Local. One row: the release that last raised the file's format, and that can therefore read it.
CREATE TABLE release (version TEXT NOT NULL) STRICT;


-- THE LOG

-- Replicated. The entries after the base (LogTable).
CREATE TABLE log (
    idx INTEGER PRIMARY KEY,
    term INTEGER NOT NULL,
    kind INTEGER NOT NULL,              -- EntryKind: 0 no-op, 1 command, 2 configuration
    timestamp INTEGER NOT NULL,
    checksum INTEGER NOT NULL,
    payload BLOB NOT NULL
) STRICT;
CREATE INDEX configurations ON log (idx) WHERE kind = 2;

-- Local. The last entry that was trimmed from the log, and the newest configuration up to that entry.
CREATE TABLE base (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    idx INTEGER NOT NULL,
    term INTEGER NOT NULL,
    timestamp INTEGER NOT NULL,
    configuration_idx INTEGER,
    configuration BLOB
) STRICT;

-- Replicated. The first index of each term. Trimming the log keeps these rows.
CREATE TABLE terms (first INTEGER PRIMARY KEY, term INTEGER NOT NULL) STRICT;

-- Replicated. The outcomes of the entries from first to last, which one transaction applied (OutcomeRow). They are not in "log", so
-- that applying an entry does not write its payload again.
CREATE TABLE outcomes (last INTEGER PRIMARY KEY, first INTEGER NOT NULL, outcomes BLOB NOT NULL) STRICT;

-- Replicated. The entry idx forgot the versions of a document from before the index written_before. Entries are never rewritten, so
-- readers of the log must leave these versions out. The row is trimmed with its entry.
CREATE TABLE erased (
    collection TEXT NOT NULL,
    id TEXT NOT NULL,
    written_before INTEGER NOT NULL,
    idx INTEGER NOT NULL,
    PRIMARY KEY (collection, id)
) STRICT, WITHOUT ROWID;
CREATE INDEX erased_by_entry ON erased (idx);

-- Replicated. The last applied entry, and the digest of the state after it.
CREATE TABLE applied (
    only INTEGER PRIMARY KEY CHECK (only = 1),
    idx INTEGER NOT NULL,
    term INTEGER NOT NULL,
    digest BLOB NOT NULL
) STRICT;


-- DOCUMENTS

-- Digest. The current version of each document (DocumentRow). An expired document, or one of an emptied collection, is hidden, but
-- keeps its row until the leader removes it.
--
-- Here and in "versions", the column "hash" holds more than a hash, because SQLite reads a whole STRICT table to add a column. The
-- first 16 bytes are the hash. The rest is optional: the expiry time, the author, whether the version created its document, how the
-- document ended, the deleted document that had the id before, and the links to former versions (VersionTrail). The links differ
-- between nodes, and are not hashed. DocumentRow.Metadata describes the bytes. In other tables, "hash" is only the hash.
CREATE TABLE documents (
    number INTEGER PRIMARY KEY,
    collection TEXT NOT NULL,
    id TEXT NOT NULL,
    term INTEGER NOT NULL,              -- with idx: the document's version, which is the entry that wrote the body
    idx INTEGER NOT NULL,
    updated_at INTEGER NOT NULL,
    hash BLOB NOT NULL,
    body BLOB NOT NULL,
    UNIQUE (collection, id)
) STRICT;

-- Replicated. The number of documents in each collection (CollectionCounts). It includes expired documents that still have rows, but
-- not those from before the collection was emptied. A collection without documents has no row.
CREATE TABLE collections (name TEXT PRIMARY KEY, documents INTEGER NOT NULL) STRICT, WITHOUT ROWID;

-- Replicated. The documents that expire: the version idx expires at the time "at".
-- A special row with at = 0 and id = '' marks an emptied collection: its documents from before the entry idx are hidden. The marker is
-- deleted after their rows.
CREATE TABLE removals (
    at INTEGER NOT NULL,
    collection TEXT NOT NULL,
    id TEXT NOT NULL,
    idx INTEGER NOT NULL,
    PRIMARY KEY (at, collection, id)
) STRICT, WITHOUT ROWID;


-- INDEXES

-- Digest. The definitions of indexes (IndexDefinition). A unique index also has a row in "rules".
CREATE TABLE indexes (
    number INTEGER PRIMARY KEY,         -- the index of the entry that defined it; the next three tables refer to this number
    collection TEXT NOT NULL,
    name TEXT NOT NULL,
    path TEXT NOT NULL,                 -- one or several paths (IndexPaths)
    term INTEGER NOT NULL,
    updated_at INTEGER NOT NULL,
    hash BLOB NOT NULL,
    UNIQUE (collection, name)
) STRICT;

-- Local. How far this node has built each index (IndexContents). The row of a deleted index stays until its entries are removed.
CREATE TABLE index_contents (
    number INTEGER PRIMARY KEY,
    state INTEGER NOT NULL,             -- IndexState: 0 being cleared or built, 1 being built by an earlier release, 2 complete, 3 converting
    filled TEXT NOT NULL,               -- in state 1, the id of the last document that the build has reached
    documents INTEGER NOT NULL          -- the progress of the build, as a number of documents
) STRICT;

-- Local. The entries of all indexes (IndexEntryTable).
CREATE TABLE index_entries (
    number INTEGER NOT NULL,
    key BLOB NOT NULL,
    id TEXT NOT NULL,
    document INTEGER NOT NULL,          -- documents.number
    PRIMARY KEY (number, key, id)
) STRICT, WITHOUT ROWID;

-- Local. Whether the key "missing" may hide an array on the way of an index's paths. IndexShape: 1 no, 2 yes. An index of unknown shape
-- has no row. From level 9 on, such documents have a key of their own, so only an index that is being converted can hide one.
CREATE TABLE index_shapes (number INTEGER PRIMARY KEY, shape INTEGER NOT NULL) STRICT;


-- CONSTRAINTS

-- Digest. Unique indexes and schemas.
CREATE TABLE rules (
    number INTEGER PRIMARY KEY,         -- the index of the entry that defined it
    collection TEXT NOT NULL,
    name TEXT NOT NULL,                 -- the name of the unique index, or '_schema'
    term INTEGER NOT NULL,
    updated_at INTEGER NOT NULL,
    definition BLOB NOT NULL,
    state INTEGER NOT NULL,             -- ConstraintState: 0 checking, 1 ready, 2 failed
    reached TEXT NOT NULL,              -- the id of the last checked document; if the index has failed, this document broke it
    holder TEXT NOT NULL,               -- if the index has failed: the id of the other document with the same value, or ''
    documents INTEGER NOT NULL,         -- the number of checked documents
    hash BLOB NOT NULL,
    UNIQUE (collection, name)
) STRICT;

-- Digest. The values of unique indexes (UniqueEntryRow): the document with this id has the value. If that document is hidden, the value is
-- free.
CREATE TABLE claims (
    number INTEGER PRIMARY KEY,
    rule INTEGER NOT NULL,              -- rules.number
    key BLOB NOT NULL,                  -- the value's UniqueKey
    id TEXT NOT NULL,
    hash BLOB NOT NULL,
    UNIQUE (rule, key)
) STRICT;


-- IDEMPOTENCY KEYS

-- Replicated. The keys of clients, with their outcomes, in rows of many keys (RecentKeys). A row covers the entries with
-- after < index <= last. The newest keys are only in the log. Each node divides the keys into rows differently, so the hashes of the
-- rows are not in the digest.
CREATE TABLE client_keys (
    last INTEGER PRIMARY KEY,
    after INTEGER NOT NULL,
    forgotten INTEGER NOT NULL,         -- RecentKeys.ForgottenThrough when the row was saved
    hash BLOB NOT NULL,
    keys BLOB NOT NULL
) STRICT;

-- Replicated. Like client_keys, for the keys of load balancers and forwarding nodes.
CREATE TABLE relay_keys (
    last INTEGER PRIMARY KEY,
    after INTEGER NOT NULL,
    forgotten INTEGER NOT NULL,
    hash BLOB NOT NULL,
    keys BLOB NOT NULL
) STRICT;

-- Digest. One row for each key that was used below level 3 (IdempotencyTable). These rows stay until they expire, and none is added.
CREATE TABLE idempotency (
    idx INTEGER PRIMARY KEY,
    term INTEGER NOT NULL,
    timestamp INTEGER NOT NULL,
    hash BLOB NOT NULL,
    owner TEXT NOT NULL,
    key TEXT NOT NULL,
    fingerprint BLOB NOT NULL,
    outcome BLOB NOT NULL,
    UNIQUE (owner, key)
) STRICT;


-- BULK CHANGES

-- Digest. One record for each bulk change, restore or erasure that a key or a cursor leads to (BulkRecord). The hash covers "record",
-- from which the other columns follow.
CREATE TABLE bulk_changes (
    number INTEGER PRIMARY KEY,         -- the index of the entry that created the record
    idx INTEGER NOT NULL UNIQUE,        -- the index of the entry that advanced it last; the lowest is removed first
    key BLOB UNIQUE,                    -- KeyHash.Name of the request's idempotency key; NULL if only cursors lead to the record
    hash BLOB NOT NULL,
    record BLOB NOT NULL
) STRICT;


-- RESTORE POINTS

-- Replicated. The lasting restore points. A row stands for the state before the entry idx, and has the previous entry's timestamp.
CREATE TABLE moments (idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, timestamp INTEGER NOT NULL) STRICT;
CREATE INDEX moments_by_time ON moments (timestamp);

-- Replicated. The first entry at level 9. Every version that it or a later entry has ended was stored. A row of "moments" is at this
-- index, and the later ones only mark each ten seconds.
CREATE TABLE all_versions (only INTEGER PRIMARY KEY CHECK (only = 1), idx INTEGER NOT NULL) STRICT;

-- Replicated, but empty in backups, like the history. Below level 9, the restore points before batches and the entries of a quiet cluster.
-- Only the newest are kept; "ordinal" counts them.
CREATE TABLE brief_moments (
    idx INTEGER PRIMARY KEY,
    term INTEGER NOT NULL,
    timestamp INTEGER NOT NULL,
    ordinal INTEGER NOT NULL
) STRICT;
CREATE INDEX brief_moments_by_time ON brief_moments (timestamp);

-- Replicated. One row: the number of clients' entries in the previous and the current interval of ten seconds. Counting stops when
-- the cluster is no longer quiet, and at level 9.
CREATE TABLE activity (previous INTEGER NOT NULL, current INTEGER NOT NULL) STRICT;

-- Replicated. The entry idx is a step of the bulk change whose first step is at first and first_term (RequestSteps). The rows of a
-- request are trimmed with the restore point of its first step.
CREATE TABLE steps (
    first INTEGER NOT NULL,
    first_term INTEGER NOT NULL,
    idx INTEGER NOT NULL,
    PRIMARY KEY (first, first_term, idx)
) STRICT, WITHOUT ROWID;


-- HISTORY

-- Local. The former versions of documents (HistoryWriter); below level 9, those that existed at a restore point.
-- See "documents" for the column "hash".
-- Special rows with the collection 'x/_indexes' are the deleted indexes of the collection x: the id is the index's name, and the body
-- is its path.
CREATE TABLE versions (
    number INTEGER PRIMARY KEY,         -- the index of the entry that stored the row, followed by a counter of 16 bits
    collection TEXT NOT NULL,
    id TEXT NOT NULL,
    term INTEGER NOT NULL,
    idx INTEGER NOT NULL,
    updated_at INTEGER NOT NULL,
    until INTEGER NOT NULL,             -- the index of the entry that replaced or removed the version, or emptied its collection
    ended_at INTEGER NOT NULL,          -- that entry's timestamp
    deleted_at INTEGER,                 -- only on the last stored version of a document that is gone: the time of its last change
    hash BLOB NOT NULL,
    body BLOB NOT NULL
) STRICT;
CREATE INDEX deleted ON versions (collection, id) WHERE deleted_at IS NOT NULL;

-- Local. The size of each collection's history at the last lasting restore point, and the index from which that history is complete.
-- In the special row with collection = '', "first" applies to all collections. 'x/_indexes' has its own row.
CREATE TABLE histories (collection TEXT PRIMARY KEY, bytes INTEGER NOT NULL, first INTEGER NOT NULL) STRICT, WITHOUT ROWID;

-- Local. The largest size of the database without its history, on each of the last two days since 1970 (HistoryLimit).
CREATE TABLE peak_sizes (day INTEGER PRIMARY KEY, bytes INTEGER NOT NULL) STRICT;

-- Local. Forgotten versions that have yet to be removed: the row of "versions" with this number, and the earlier ones of its document.
-- "kept" is the number of the newest version that stays, or 0.
CREATE TABLE forgotten (number INTEGER PRIMARY KEY, kept INTEGER NOT NULL DEFAULT 0) STRICT;

-- Replicated. Each entry that emptied a collection, until the old rows of "documents" are removed. Their versions ended with this entry.
CREATE TABLE emptied (
    collection TEXT NOT NULL,
    idx INTEGER NOT NULL,
    timestamp INTEGER NOT NULL,
    PRIMARY KEY (collection, idx)
) STRICT, WITHOUT ROWID;

-- Replicated. The author of each entry that emptied a collection, if it has one. The row is trimmed with the restore points.
CREATE TABLE emptiers (idx INTEGER PRIMARY KEY, author TEXT NOT NULL) STRICT;


-- ACCESS

-- Digest. The revoked API keys (RevocationTable). "key" is the SHA-256 of an API key in hexadecimal; "hash" is the row's hash.
CREATE TABLE revocations (number INTEGER PRIMARY KEY, key TEXT NOT NULL, hash BLOB NOT NULL) STRICT;
