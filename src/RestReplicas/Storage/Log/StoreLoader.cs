using Dapper;
using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.Log;

/// <summary>Reads the log and the hard state that a node starts from, and checks that they are consistent.</summary>
internal static class StoreLoader
{
    public static StartState Read(SqliteConnection connection)
    {
        using var transaction = connection.BeginTransaction(deferred: true);
        var node = NodeRow.Read(connection);
        var stored = ReadLog(connection);
        return new StartState
        {
            Disk = new DiskId(new Guid(node.Disk)),
            Cluster = node.Cluster is null ? null : new ClusterId(new Guid(node.Cluster)),
            Term = new Term(node.Term),
            VotedFor = node.VotedFor is null ? null : new DiskId(new Guid(node.VotedFor)),
            Replacement = node.Replacement != 0,
            Log = stored.Log,
            Configurations = stored.Configurations,
            Applied = stored.Applied,
            LastTimestamp = stored.LastTimestamp,
            Digest = stored.Digest,
            Nonce = Random(),
            Seed = Random(),
            NewClusterId = new ClusterId(Guid.NewGuid()),
        };
    }

    /// <summary>Reads and checks the log and the applied position, which snapshots contain too.</summary>
    public static StoredLog ReadLog(SqliteConnection connection)
    {
        var (term, index, digestSum) = connection.QuerySingle<(long, long, byte[])>("SELECT term, idx, digest FROM applied");
        var applied = new Position(new Term(term), index);
        var (baseIndex, baseTimestamp) = connection.QuerySingle<(long, long)>("SELECT idx, timestamp FROM base");
        var shape = ReadTerms(connection, baseIndex);
        Require(shape.Contains(applied) && applied.Index >= baseIndex, "it does not contain the applied position");
        using var rows = new EntryReader(connection);

        // Entries that are not applied must be intact, because their writes exist only in the log.
        var unappliedTimestamp = CheckEntries(rows, applied.Index, shape);
        var lastTimestamp = unappliedTimestamp ?? LastTimestamp(rows, shape) ?? baseTimestamp;
        var configurations = ReadConfigurations(connection, rows);
        var digest = new Digest(RowHash.Version, HashColumn.Decode(digestSum));
        return new StoredLog(shape, configurations, applied, lastTimestamp, digest);
    }

    private static LogTerms ReadTerms(SqliteConnection connection, long start)
    {
        var last = connection.QuerySingle<long>("SELECT ifnull(max(idx), @start) FROM log", new { start });
        var terms = connection.Query<(long First, long Term)>("SELECT first, term FROM terms ORDER BY first").AsList();
        var termsCoverLog = terms.Count > 0 && terms[0].First == 1 && terms[^1].First <= last;
        Require(last == 0 ? terms.Count == 0 : termsCoverLog, "its terms do not match its entries");
        for (var i = 1; i < terms.Count; i++)
        {
            Require(terms[i].Term > terms[i - 1].Term, "its terms are not in ascending order");
        }

        Require(start <= last, "its last index is below its base");
        var shape = new LogTerms(terms.Select(t => (t.First, new Term(t.Term))), last, start);
        var baseTerm = connection.QuerySingle<long>("SELECT term FROM base");
        Require(shape.TermAt(start)?.Value == baseTerm, "its base does not match its terms");
        return shape;
    }

    /// <summary>Checks every entry after an index. Returns the last timestamp, or null if there are none.</summary>
    public static long? CheckEntries(EntryReader rows, long index, LogTerms shape)
    {
        long? timestamp = null;
        foreach (var entry in rows.Read(index + 1, shape.LastIndex))
        {
            index++;
            var isExpected = entry.Index == index && shape.Contains(entry.Position);
            Require(isExpected, $"the entry at index {index} is missing or has another position");
            timestamp = entry.Timestamp;
        }

        Require(index == shape.LastIndex, $"the entry at index {index + 1} is missing");
        return timestamp;
    }

    /// <summary>The timestamp of the last intact entry. A damaged entry that is already applied does not prevent a start.</summary>
    private static long? LastTimestamp(EntryReader rows, LogTerms shape)
    {
        for (var index = shape.LastIndex; index > shape.Base; index--)
        {
            if (rows.ReadIntact(index) is { } entry)
            {
                return entry.Timestamp;
            }
        }

        return null;
    }

    private static List<(long Index, ClusterConfiguration Configuration)> ReadConfigurations(SqliteConnection connection, EntryReader rows)
    {
        var atBase = connection.Query<(long Index, byte[] Configuration)>(
            "SELECT configuration_idx, configuration FROM base WHERE configuration IS NOT NULL");
        var found = atBase.Select(row => (row.Index, ClusterConfiguration.Decode(row.Configuration))).ToList();
        var indexes = connection.Query<long>("SELECT idx FROM log WHERE kind = 2 ORDER BY idx").AsList();
        foreach (var index in indexes)
        {
            // Only the last configuration must be intact. An earlier one comes into force again only if later entries are removed. Only
            // unapplied entries can be removed, and these were checked above.
            var entry = rows.ReadIntact(index);
            Require(entry is not null || index != indexes[^1], $"the configuration at index {index} does not match its checksum");
            if (entry is not null)
            {
                found.Add((index, ClusterConfiguration.Decode(entry.Payload.Span, OfferedLevel.Value)));
            }
        }

        return found;
    }

    private static ulong Random() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    private static void Require(bool isIntact, string damage)
    {
        if (!isIntact)
        {
            throw new InvalidDataException($"The log is damaged: {damage}.");
        }
    }
}
