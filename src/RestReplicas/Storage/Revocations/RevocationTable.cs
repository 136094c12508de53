using System.Collections.Immutable;
using Dapper;
using RestReplicas.Common.Credentials;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Revocations;

/// <summary>Writes the table <c>revocations</c>, and keeps its content in memory. Used inside transactions of the writer thread.</summary>
internal sealed class RevocationTable(SqliteConnection connection, RunningDigest digest)
{
    public const string Query = "SELECT number, key, hash FROM revocations";

    private ImmutableHashSet<string>? _keys;

    /// <summary>The hashes of the revoked keys. Throws <see cref="DamagedStateException"/>.</summary>
    public ImmutableHashSet<string> Keys => _keys ??= ReadAll(connection);

    /// <summary>Reads a row of <see cref="Query"/>. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
    public static (long Number, string Key, UInt128 Hash) ReadRow(SqliteStatement row) => RowHash.OfRevocation(row.Text(1)) == row.Sum(2)
        ? (row.Long(0), row.Text(1), row.Sum(2))
        : throw new DamagedStateException("The record of a revoked key does not match its hash.");

    /// <summary>Reads the hashes of all revoked keys. Throws <see cref="DamagedStateException"/>.</summary>
    public static ImmutableHashSet<string> ReadAll(SqliteConnection connection)
    {
        if (!FileFormat.Of(connection).HasRevocations)
        {
            return [];
        }

        var keys = ImmutableHashSet.CreateBuilder<string>();
        using var rows = connection.Rent(Query);
        while (rows.Step())
        {
            keys.Add(ReadRow(rows).Key);
        }

        return keys.ToImmutable();
    }

    /// <summary>Writes the rows of a damaged table again. Returns the sum of their hashes.</summary>
    public static UInt128 Rebuild(SqliteConnection connection)
    {
        var keys = connection.Query<string>("SELECT key FROM revocations").Where(RevocationList.IsHash).ToList();
        connection.Execute("DELETE FROM revocations");
        var sum = new RunningDigest();
        keys.ForEach(new RevocationTable(connection, sum).Add);
        return sum.Sum;
    }

    /// <summary>Discards what is in memory, after a rollback.</summary>
    public void Reset() => _keys = null;

    public Outcome.Done Apply(IReadOnlyList<Change> revocations)
    {
        var keys = revocations.Select(revocation => revocation.Id).ToList();
        keys.ForEach(Add);
        return new(keys.ConvertAll(_ => ChangeResult.Checked), keys);
    }

    private void Add(string key)
    {
        if (Keys.Contains(key))
        {
            return;
        }

        var hash = RowHash.OfRevocation(key);
        using var insert = connection.Rent("INSERT INTO revocations (key, hash) VALUES (?1, ?2)");
        insert.Bind(1, key).Bind(2, hash).Run();
        digest.Add(DigestTable.Revocations, insert.LastInserted, hash);
        _keys = Keys.Add(key);
    }
}
